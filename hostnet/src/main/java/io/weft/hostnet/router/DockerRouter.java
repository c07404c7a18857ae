package io.weft.hostnet.router;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.netns.PinnedNamespace;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.CachedKernel;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.manager.ApplyFailure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Routes Docker containers' outside traffic through their Weft interfaces. Use it from one thread
 * at a time, in the host's network namespace.
 */
public final class DockerRouter implements AutoCloseable {
  /** The longest that Docker takes to configure an uplink. */
  private static final Duration CONFIGURING = Duration.ofSeconds(5);

  private final PinnedNamespace pinned;
  private final LinuxKernel host = LinuxKernel.open();
  private final Map<String, Client> clients = new HashMap<>();

  /** The networks of the clients and of the containers that are about to start. */
  private final Map<Integer, Leg> legs = new TreeMap<>();

  /** Why a container is not behind the router, by its namespace. */
  private final Map<String, String> failures = new TreeMap<>();

  /**
   * When each container's uplink was first found without its addresses or routes, in nanoseconds.
   */
  private final Map<String, Long> unready = new HashMap<>();

  private @Nullable Router router;
  private volatile @Nullable HostRules rules;
  private @Nullable DockerBridge bridge;

  /** Spares each audit a dump of all the host's links. */
  private @Nullable Kernel cached;

  /** The router's namespace is mounted on {@code path}. */
  public DockerRouter(Path path) {
    pinned = new PinnedNamespace(path);
  }

  /** The namespaces about which it keeps any state. */
  public Set<String> known() {
    return Stream.of(clients, failures, unready)
        .flatMap(each -> each.keySet().stream())
        .collect(Collectors.toSet());
  }

  /** The namespaces of the containers behind the router. */
  public Set<String> served() {
    return Set.copyOf(clients.keySet());
  }

  /** Whether the router is in use, or was at some time. */
  public boolean exists() {
    return router != null;
  }

  public Map<String, String> failures() {
    return Map.copyOf(failures);
  }

  /** Does what need not wait for a network's next container. */
  public void prepare(Leg leg) {
    legs.put(leg.vni(), leg);
    open().connect(leg);
    hostRules().apply(List.copyOf(legs.values()));
  }

  /**
   * Brings these containers in line with their endpoints. The first call must name all that have
   * any.
   *
   * @param members by the path of a container's namespace
   */
  public void update(Map<String, List<Member>> members) {
    bridge = DockerBridge.read(host, bridge);
    members.forEach((netns, own) -> {
      failures.remove(netns);
      attempt(netns, inside -> read(netns, inside, own));
    });
    members.values().stream()
        .flatMap(List::stream)
        .map(Member::leg)
        .distinct()
        .filter(leg ->
            clients.values().stream()
                .anyMatch(client -> client.mappings().stream().anyMatch(m -> m.vni() == leg.vni())))
        .forEach(this::prepare);
    translate();
    for (String netns : members.keySet()) {
      Client client = clients.get(netns);
      if (client != null) {
        attempt(
            netns,
            inside -> {
              route(client, inside);
              uplink(inside)
                  .ifPresent(uplink ->
                      uplink.divert(client, vni -> Objects.requireNonNull(legs.get(vni))));
            });
      }
    }
  }

  private void read(String netns, Kernel inside, List<Member> members) {
    Client former = clients.remove(netns);
    Uplink uplink = uplink(inside).orElse(null);
    if (uplink == null) {
      unready.remove(netns);
      Uplink.removeRoutes(inside, members);
      return;
    }
    if (members.isEmpty()) {
      if (former != null) {
        translate();
      }
      uplink.restore();
      return;
    }
    // A VPN client may have deleted the default route before the agent came.
    boolean overdue =
        System.nanoTime() - unready.computeIfAbsent(netns, _ -> System.nanoTime())
            > CONFIGURING.toNanos();
    Optional<Client> client = uplink.client(netns, members, overdue);
    if (client.isPresent()) {
      unready.remove(netns);
      admit(client.get());
    } else if (overdue) {
      failures.put(netns, "Docker's interface has no address; restart the container");
    }
  }

  /**
   * Adds a client. Its address can have passed to it before the former owner's event has arrived.
   */
  private void admit(Client client) {
    clients
        .values()
        .removeIf(other -> other.clashesWith(client) && host.link(other.port()).isEmpty());
    if (clients.values().stream().anyMatch(client::clashesWith)) {
      failures.put(client.netns(), "another container has one of its addresses");
    } else {
      clients.put(client.netns(), client);
    }
  }

  /** Stops serving a container, and leaves its namespace as it is. */
  public void remove(String netns) {
    failures.remove(netns);
    unready.remove(netns);
    if (clients.remove(netns) != null) {
      translate();
    }
  }

  /** Shows or hides the addresses of the clients' uplinks, for a live restore. */
  public void reveal(boolean shown) {
    for (String netns : List.copyOf(clients.keySet())) {
      attempt(netns, inside -> uplink(inside).ifPresent(shown ? Uplink::reveal : Uplink::conceal));
    }
  }

  /**
   * Repairs the router's devices and its mount, and deletes what the networks in use do not need.
   */
  public void audit(List<Leg> used) {
    if (router == null && !pinned.exists()) {
      return;
    }
    Router current = open();
    pinned.pin(current.namespace());
    Set<Integer> vnis = new HashSet<>();
    used.forEach(leg -> {
      legs.put(leg.vni(), leg);
      vnis.add(leg.vni());
    });
    clients
        .values()
        .forEach(client -> client.mappings().forEach(mapping -> vnis.add(mapping.vni())));
    legs.keySet().retainAll(vnis);
    legs.values().forEach(current::connect);
    cached = cached == null ? CachedKernel.openForLinks() : cached;
    bridge = DockerBridge.read(cached, null);
    translate();
    current.retain(vnis);
    for (Client client : List.copyOf(clients.values())) {
      if (!current.isRouted(client)) {
        attempt(client.netns(), inside -> route(client, inside));
      }
    }
  }

  /** Repairs the router's nftables tables on the host. It is cheap unless they have changed. */
  public void guardTables() {
    if (router != null) {
      hostRules().apply(List.copyOf(legs.values()));
    }
  }

  /**
   * Repairs its rules in iptables, and returns any failures. That can take seconds, so other
   * methods may run meanwhile.
   */
  public List<ApplyFailure> guardIptables() {
    HostRules current = rules;
    return current == null ? List.of() : current.applyIptables();
  }

  /** Deletes the router. Its clients have no way out until an agent builds it again. */
  public void delete() {
    if (pinned.exists()) {
      host.changeAll(
          host.links().stream()
              .map(LinkState::name)
              .filter(name ->
                  name.equals(DeviceNames.ROUTER_UPLINK)
                      || DeviceNames.vniOfRouter(name).isPresent())
              .map(KernelChange.DeleteLink::new)
              .toList());
      hostRules().remove();
      pinned.unpin();
    }
  }

  private void translate() {
    if (bridge != null && (router != null || !clients.isEmpty())) {
      open().translate(bridge, clients.values());
    }
  }

  private void route(Client client, Kernel inside) {
    if (!open().isRouted(client)) {
      open().route(client, inside);
    }
  }

  private Optional<Uplink> uplink(Kernel inside) {
    return bridge == null ? Optional.empty() : Uplink.find(host, inside, bridge);
  }

  private Router open() {
    if (router == null) {
      Router opened =
          new Router(host, pinned.exists() ? pinned.open() : NetworkNamespace.createPrivate());
      try {
        opened.configure();
        pinned.pin(opened.namespace());
      } catch (RuntimeException e) {
        opened.close();
        throw e;
      }
      router = opened;
    }
    return router;
  }

  private HostRules hostRules() {
    if (rules == null) {
      rules = new HostRules(host);
    }
    return rules;
  }

  /** Works in a container's namespace. One container's failure must not affect the others. */
  private void attempt(String netns, Consumer<Kernel> work) {
    try (Kernel inside = host.enter(netns)) {
      work.accept(inside);
    } catch (KernelException | LibcException | NetlinkException | MissingCapabilityException e) {
      failures.put(netns, String.valueOf(e.getMessage()));
    }
  }

  /** Leaves the router running. */
  @Override
  public void close() {
    if (router != null) {
      router.close();
    }
    if (rules != null) {
      rules.close();
    }
    Optional.ofNullable(cached).ifPresent(Kernel::close);
    host.close();
  }
}
