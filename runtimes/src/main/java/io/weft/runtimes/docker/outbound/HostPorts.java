package io.weft.runtimes.docker.outbound;

import io.weft.linux.ip.IpAddress;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LifecycleView;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.endpoint.Stage;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.containers.Sandboxes;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.NatFamilies;
import io.weft.vxlan.desired.PortMapping;
import io.weft.vxlan.desired.PortRange.Protocol;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Publishes the ports of containers that use Weft's gateway. NAT needs no socket, but as in Docker,
 * holding one makes a conflict an error for whichever program comes second.
 *
 * <p>Thread-safe. One lock orders Docker's calls and the controller's passes, so a pass cannot
 * reopen revoked ports. The engine is never called under that lock, as it may be waiting for it.
 */
public final class HostPorts implements AutoCloseable {
  private static final int MAX_PORTS = 1_024;
  private static final IpAddress ANY_IPV4 = IpAddress.parse("0.0.0.0");

  /** How often to ask the kernel for a port. It cannot know those that only NAT rules use. */
  private static final int DYNAMIC_ATTEMPTS = 32;

  private final ControlPlane control;
  private final GatewayBridge bridge;
  private final Sandboxes sandboxes;
  private final Map<Reservation, NetworkChannel> sockets = new HashMap<>();

  /** The calls of a booting engine, to repeat if its settings turn out to have changed. */
  private final Map<Owner, Provisional> provisional = new HashMap<>();

  /** The containers whose ports were closed because that repetition failed. */
  private final Map<Owner, Problem> closed = new HashMap<>();

  /** The last pass's findings, which status reads without the lock. */
  private volatile List<Problem> found = List.of();

  private record Reservation(Owner owner, PortMapping mapping) {}

  private record Provisional(JsonNode bindings, OutboundSettings assumed) {}

  public HostPorts(ControlPlane control, GatewayBridge bridge, Sandboxes sandboxes) {
    this.control = control;
    this.bridge = bridge;
    this.sandboxes = sandboxes;
  }

  /** Publishes an endpoint's ports, once Docker has chosen it for the container's default route. */
  public void program(Owner owner, JsonNode request) {
    if (find(owner).filter(LocalEndpoint::usesDockerGateway).isEmpty()) {
      return;
    }
    JsonNode bindings = request.at(DefaultRoutes.BINDINGS);
    find(owner).filter(e -> e.stage() == Stage.JOINED).ifPresent(this::correctNextHops);
    boolean current = bridge.isCurrent();
    OutboundSettings settings = bridge.outbound();
    synchronized (this) {
      apply(owner, bindings, settings);
      if (!current) {
        provisional.put(owner, new Provisional(bindings, settings));
      }
    }
  }

  /**
   * Unpublishes an endpoint's ports when its container stops or another network takes them over.
   */
  public synchronized void revoke(Owner owner) {
    provisional.remove(owner);
    release(owner);
    find(owner)
        .filter(endpoint -> !endpoint.options().portMappings().isEmpty())
        .ifPresent(endpoint -> forward(endpoint, List.of()));
  }

  /** Runs one pass, on the controller's thread. */
  public void reconcile() {
    OutboundSettings settings = bridge.isCurrent() ? bridge.outbound() : null;
    Stream<Problem> outdated = settings == null ? Stream.empty() : outdated(bridge.nat());
    synchronized (this) {
      if (settings != null) {
        Map.copyOf(provisional).forEach((owner, call) -> confirm(owner, call, settings));
      }
      closed.keySet().removeIf(owner -> find(owner).isEmpty());
      found =
          Stream.of(
                  closed.values().stream().min(Comparator.comparing(Problem::message)).stream(),
                  outdated,
                  restoreReservations().stream().limit(1).map(HostPorts::conflict))
              .flatMap(problems -> problems)
              .toList();
    }
  }

  public void problems(Consumer<Problem> report) {
    found.forEach(report);
  }

  /** Reports containers that kept their NAT across an upgrade or a live restore. */
  private Stream<Problem> outdated(NatFamilies engine) {
    return control.ownedBy(Owner.Kind.DOCKER).stream()
        .filter(LocalEndpoint::usesDockerGateway)
        .filter(endpoint -> {
          NatFamilies own = endpoint.options().nat();
          return (own.ipv4() && !engine.ipv4())
              || (own.ipv6() && !engine.ipv6() && hasIpv6(endpoint));
        })
        .limit(1)
        .map(endpoint ->
            Problem.warn(
                "docker-defaults-ignored",
                "the engine has iptables or ip6tables off, but '%s' still has NAT, which bypasses the host's INPUT rules"
                    .formatted(endpoint.record().name()),
                "restart that container"));
  }

  private static boolean hasIpv6(LocalEndpoint endpoint) {
    return endpoint.record().ips().size() > 1 && !endpoint.options().ipv4Only();
  }

  private static Problem conflict(HostPort port) {
    return Problem.warn(
        "port-conflict",
        "another program listens on %s, which is published for a container".formatted(port),
        "move one of them to another port");
  }

  /**
   * Repeats a booting engine's call if its settings have changed. Ports that cannot move to the
   * engine's new address must not stay open on the old one.
   */
  private void confirm(Owner owner, Provisional call, OutboundSettings settings) {
    try {
      if (!call.assumed().equals(settings)) {
        apply(owner, call.bindings(), settings);
      }
      provisional.remove(owner);
    } catch (ApiException e) {
      revoke(owner);
      closed.put(
          owner,
          Problem.fail(
              "docker-defaults-ignored",
              "a container's published ports were closed: " + e.line(),
              "correct the engine's default address, and restart the container"));
    }
  }

  private void apply(Owner owner, JsonNode bindings, OutboundSettings settings) {
    LocalEndpoint endpoint = find(owner).orElse(null);
    if (endpoint == null) {
      return;
    }
    if (!bindings.isEmpty()) {
      publish(endpoint, bindings, settings);
    }
    if (settings.mtu() != 0) {
      limitRoutes(endpoint, settings.mtu());
    }
  }

  /**
   * When a running container leaves another network, Docker 20.10 to 28 restores the default route
   * from its Join, although the gateway may have moved since.
   */
  private void correctNextHops(LocalEndpoint endpoint) {
    limitRoutes(endpoint, Integer.MAX_VALUE);
  }

  private void limitRoutes(LocalEndpoint endpoint, int mtu) {
    find(Owner.gateway(endpoint.record().networkId()))
        .map(gateway -> DefaultRoutes.nextHops(gateway, endpoint))
        .ifPresent(nextHops -> sandboxes.limitMtu(endpoint, nextHops, mtu));
  }

  /** Replaces an endpoint's published ports with Docker's bindings, and waits for the kernel. */
  private void publish(LocalEndpoint endpoint, JsonNode bindings, OutboundSettings settings) {
    if (bindings.size() > MAX_PORTS) {
      throw new ApiException(
          ErrorKind.USAGE,
          "Weft publishes at most %d ports for a container; use a network with --docker-interfaces hidden"
              .formatted(MAX_PORTS));
    }
    Owner owner = endpoint.owner();
    release(owner);
    if (endpoint.options().portMappings().stream().anyMatch(own -> isProxied(endpoint, own))) {
      forward(endpoint, List.of()); // so that the proxy frees them
    }
    List<PortMapping> taken = new ArrayList<>();
    control.endpoints(LifecycleView::known).stream()
        .filter(other -> !other.owner().equals(owner))
        .forEach(other -> taken.addAll(other.options().portMappings()));
    List<PortMapping> chosen = new ArrayList<>();
    try {
      for (JsonNode binding : bindings) {
        chosen.add(choose(endpoint, binding, address(endpoint, binding, settings), taken));
        taken.add(chosen.getLast());
      }
      releaseIf(held -> held.owner().equals(owner) && isProxied(endpoint, held.mapping()));
      forward(endpoint, chosen);
    } catch (RuntimeException e) {
      release(owner);
      throw e;
    }
  }

  private void forward(LocalEndpoint endpoint, List<PortMapping> mappings) {
    ControlPlane.await(
        control.<LocalEndpoint>step(reply ->
            new EndpointRequest.UseGateway(
                endpoint.owner(),
                endpoint.options().ipv4Only(),
                endpoint.options().nat(),
                mappings,
                reply)));
  }

  /**
   * The host address on which to publish a port, or null for both IP versions. Without IPv6 in the
   * engine, Docker serves IPv6 clients through a proxy that the INPUT chain filters. NAT would
   * bypass those rules, so it must be asked for.
   */
  private static @Nullable IpAddress address(
      LocalEndpoint endpoint, JsonNode binding, OutboundSettings settings) {
    String given = binding.path("HostIP").asString("");
    String text = given.isEmpty() ? settings.binding() : given;
    if (text.isEmpty()) {
      return settings.ipv6() ? null : ANY_IPV4;
    }
    IpAddress address = IpAddress.parse(text);
    if (address.isIpv6() && (!hasIpv6(endpoint) || address.equals(HostPort.IPV6_LOOPBACK))) {
      throw new ApiException(
          ErrorKind.USAGE,
          "cannot publish a port on [%s]: that needs a dual-stack network, IPv6 forwarding and an address other than ::1; give -p an IPv4 address"
              .formatted(address));
    }
    return address;
  }

  private PortMapping choose(
      LocalEndpoint endpoint,
      JsonNode binding,
      @Nullable IpAddress address,
      List<PortMapping> taken) {
    Protocol protocol =
        Stream.of(Protocol.TCP, Protocol.UDP, Protocol.SCTP)
            .filter(p -> p.number() == binding.path("Proto").asInt(0))
            .findFirst()
            .orElseThrow(() -> new ApiException(ErrorKind.USAGE, "-p takes tcp, udp or sctp"));
    NatFamilies nat = endpoint.options().nat();
    if (protocol == Protocol.SCTP
        && Stream.of(false, true)
            .anyMatch(ipv6 -> !nat.has(ipv6) && new HostPort(address, 0).hasFamily(ipv6))) {
      throw new ApiException(
          ErrorKind.USAGE,
          "Weft cannot publish SCTP ports while the engine has iptables off; use a network with --docker-interfaces hidden");
    }
    int first = binding.path("HostPort").asInt(0);
    int attempts =
        first == 0
            ? DYNAMIC_ATTEMPTS
            : Math.max(1, binding.path("HostPortEnd").asInt(0) - first + 1);
    String cause = "port is already allocated";
    for (int i = 0; i < attempts; i++) {
      try {
        HostPort host = new HostPort(address, first == 0 ? freePort(protocol, address) : first + i);
        if (taken.stream().noneMatch(o -> o.protocol() == protocol && o.host().overlaps(host))) {
          PortMapping mapping = new PortMapping(protocol, host, binding.path("Port").asInt(0));
          reserve(endpoint.owner(), mapping);
          return mapping;
        }
      } catch (IOException e) {
        cause = String.valueOf(e.getMessage());
      }
    }
    throw new ApiException(
        ErrorKind.REFUSED,
        "cannot publish %s: %s; choose another host port or address"
            .formatted(new HostPort(address, first), cause));
  }

  /**
   * Lets the kernel choose, from the host's ephemeral range less its reserved ports. Docker counts
   * up from the start of that range, and gives up after ten ports in a row that others hold.
   */
  private static int freePort(Protocol protocol, @Nullable IpAddress address) throws IOException {
    try (NetworkChannel socket = bind(protocol, new HostPort(address, 0))) {
      return ((InetSocketAddress) socket.getLocalAddress()).getPort();
    }
  }

  private void reserve(Owner owner, PortMapping mapping) throws IOException {
    // Java's socket on :: would also take the IPv4 port.
    if (mapping.protocol() != Protocol.SCTP
        && (mapping.host().hasFamily(false) || mapping.host().boundTo().isPresent())) {
      sockets.put(new Reservation(owner, mapping), bind(mapping.protocol(), mapping.host()));
    }
  }

  private static NetworkChannel bind(Protocol protocol, HostPort port) throws IOException {
    IpAddress address = Objects.requireNonNullElse(port.address(), ANY_IPV4);
    var family = address.isIpv6() ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET;
    NetworkChannel socket =
        protocol == Protocol.UDP ? DatagramChannel.open(family) : ServerSocketChannel.open(family);
    try {
      return socket.bind(new InetSocketAddress(address.toInetAddress(), port.port()));
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /** Whether the proxy listens where this class would hold the port. */
  private static boolean isProxied(LocalEndpoint endpoint, PortMapping mapping) {
    return !endpoint.options().nat().has(!mapping.host().hasFamily(false));
  }

  /**
   * Reserves the ports that the previous agent published, and frees those of removed endpoints.
   *
   * @return the ports that another program has taken meanwhile
   */
  private List<HostPort> restoreReservations() {
    List<Reservation> wanted =
        control.ownedBy(Owner.Kind.DOCKER).stream()
            .flatMap(e ->
                e.options().portMappings().stream()
                    .filter(m -> !isProxied(e, m))
                    .map(m -> new Reservation(e.owner(), m)))
            .toList();
    Set<Reservation> kept = Set.copyOf(wanted);
    releaseIf(reservation -> !kept.contains(reservation));
    List<HostPort> conflicts = new ArrayList<>();
    for (Reservation reservation : wanted) {
      try {
        if (!sockets.containsKey(reservation)) {
          reserve(reservation.owner(), reservation.mapping());
        }
      } catch (IOException _) {
        conflicts.add(reservation.mapping().host());
      }
    }
    return conflicts;
  }

  private void release(Owner owner) {
    releaseIf(reservation -> reservation.owner().equals(owner));
  }

  private void releaseIf(Predicate<Reservation> unwanted) {
    for (Reservation reservation : sockets.keySet().stream().filter(unwanted).toList()) {
      try {
        Objects.requireNonNull(sockets.remove(reservation)).close();
      } catch (IOException _) {
        // The descriptor is freed anyway.
      }
    }
  }

  private Optional<LocalEndpoint> find(Owner owner) {
    return control.endpoints(local -> local.of(owner));
  }

  @Override
  public synchronized void close() {
    releaseIf(_ -> true);
  }
}
