package io.weft.runtimes.docker.outbound;

import com.fasterxml.jackson.databind.JsonNode;
import io.weft.linux.ip.IpAddress;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LifecycleView;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.PortMapping;
import io.weft.vxlan.desired.PortRange.Protocol;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.ServerSocketChannel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses and reserves the host ports that Weft publishes for containers. NAT needs no socket, but
 * as in Docker, holding one makes a conflict an error for whichever program comes second.
 * Thread-safe.
 */
final class HostPorts implements AutoCloseable {
  private static final int MAX_PORTS = 1_024;
  private static final IpAddress ANY_IPV4 = IpAddress.parse("0.0.0.0");

  /** Linux's default range of ephemeral ports. */
  private static final int FIRST_DYNAMIC = 32_768;

  private static final int LAST_DYNAMIC = 60_999;

  private final ControlPlane control;
  private final Map<Owner, List<NetworkChannel>> sockets = new HashMap<>();

  HostPorts(ControlPlane control) {
    this.control = control;
  }

  /** Replaces an endpoint's published ports with Docker's bindings, and waits for the kernel. */
  synchronized void publish(LocalEndpoint endpoint, JsonNode bindings, OutboundSettings settings) {
    if (bindings.size() > MAX_PORTS) {
      throw new ApiException(
          ErrorKind.USAGE,
          "Weft publishes at most %d ports for a container; use a network with --docker-interfaces auto"
              .formatted(MAX_PORTS));
    }
    Owner owner = endpoint.owner();
    release(owner);
    List<PortMapping> taken = new ArrayList<>();
    control.endpoints(LifecycleView::known).stream()
        .filter(other -> !other.owner().equals(owner))
        .forEach(other -> taken.addAll(other.options().portMappings()));
    List<PortMapping> chosen = new ArrayList<>();
    try {
      for (JsonNode binding : bindings) {
        chosen.add(choose(owner, binding, address(endpoint, binding, settings), taken));
        taken.add(chosen.getLast());
      }
      ControlPlane.await(
          control.<LocalEndpoint>step(
              reply ->
                  new EndpointRequest.UseGateway(
                      owner, endpoint.options().ipv4Only(), chosen, reply)));
    } catch (RuntimeException e) {
      release(owner);
      throw e;
    }
  }

  /**
   * The host address on which to publish a port, or null for both IP versions. Without IPv6 in the
   * engine, Docker serves IPv6 clients through a proxy that the INPUT chain filters. NAT would
   * bypass those rules, so it must be asked for.
   */
  private static @Nullable IpAddress address(
      LocalEndpoint endpoint, JsonNode binding, OutboundSettings settings) {
    String given = binding.path("HostIP").asText("");
    String text = given.isEmpty() ? settings.binding() : given;
    if (text.isEmpty()) {
      return settings.ipv6() ? null : ANY_IPV4;
    }
    IpAddress address = IpAddress.parse(text);
    if (address.isIpv6()
        && (endpoint.record().ips().size() < 2
            || address.equals(HostPort.IPV6_LOOPBACK)
            || endpoint.options().ipv4Only())) {
      throw new ApiException(
          ErrorKind.USAGE,
          "cannot publish a port on [%s]: that needs a dual-stack network, IPv6 forwarding and an address other than ::1; give -p an IPv4 address"
              .formatted(address));
    }
    return address;
  }

  private PortMapping choose(
      Owner owner, JsonNode binding, @Nullable IpAddress address, List<PortMapping> taken) {
    Protocol protocol =
        Stream.of(Protocol.TCP, Protocol.UDP, Protocol.SCTP)
            .filter(p -> p.number() == binding.path("Proto").asInt())
            .findFirst()
            .orElseThrow(() -> new ApiException(ErrorKind.USAGE, "-p takes tcp, udp or sctp"));
    int wanted = binding.path("HostPort").asInt();
    int first = wanted == 0 ? FIRST_DYNAMIC : wanted;
    int last = wanted == 0 ? LAST_DYNAMIC : Math.max(wanted, binding.path("HostPortEnd").asInt());
    String cause = "port is already allocated";
    for (int port = first; port <= last; port++) {
      PortMapping mapping =
          new PortMapping(protocol, new HostPort(address, port), binding.path("Port").asInt());
      try {
        if (taken.stream()
            .noneMatch(
                other -> other.protocol() == protocol && other.host().overlaps(mapping.host()))) {
          reserve(owner, mapping);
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

  private void reserve(Owner owner, PortMapping mapping) throws IOException {
    IpAddress address = Objects.requireNonNullElse(mapping.host().address(), ANY_IPV4);
    // Java's socket on :: would also take the IPv4 port.
    if (mapping.protocol() == Protocol.SCTP
        || (address.isIpv6() && mapping.host().boundTo().isEmpty())) {
      return;
    }
    var family = address.isIpv6() ? StandardProtocolFamily.INET6 : StandardProtocolFamily.INET;
    NetworkChannel socket =
        mapping.protocol() == Protocol.TCP
            ? ServerSocketChannel.open(family)
            : DatagramChannel.open(family);
    try {
      socket.bind(new InetSocketAddress(address.toInetAddress(), mapping.host().port()));
    } catch (IOException e) {
      socket.close();
      throw e;
    }
    sockets.computeIfAbsent(owner, _ -> new ArrayList<>()).add(socket);
  }

  /**
   * Reserves the ports that the previous agent published, and frees those of removed endpoints.
   *
   * @return the ports that another program has taken meanwhile
   */
  synchronized List<HostPort> reconcile() {
    Set<Owner> gone = new HashSet<>(sockets.keySet());
    List<HostPort> conflicts = new ArrayList<>();
    for (LocalEndpoint endpoint : control.ownedBy(Owner.Kind.DOCKER)) {
      if (gone.remove(endpoint.owner())) {
        continue;
      }
      for (PortMapping mapping : endpoint.options().portMappings()) {
        try {
          reserve(endpoint.owner(), mapping);
        } catch (IOException _) {
          conflicts.add(mapping.host());
          gone.add(endpoint.owner()); // so that the next pass tries again
        }
      }
    }
    gone.forEach(this::release);
    return conflicts;
  }

  private void release(Owner owner) {
    for (NetworkChannel socket : sockets.getOrDefault(owner, List.of())) {
      try {
        socket.close();
      } catch (IOException _) {
        // The descriptor is freed anyway.
      }
    }
    sockets.remove(owner);
  }

  @Override
  public synchronized void close() {
    List.copyOf(sockets.keySet()).forEach(this::release);
  }
}
