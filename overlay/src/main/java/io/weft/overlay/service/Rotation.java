package io.weft.overlay.service;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPort;
import io.weft.overlay.policy.PublishedAccess;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.Probe;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServicePort;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.registry.TrafficSplit;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.Frontend.CatchUp;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PortRange;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Turns a service's backends into the slots from which the kernel picks. */
public final class Rotation {
  private static final int MAX_WEIGHTED_SLOTS = 1_024;
  private static final int MIN_HASH_SLOTS = 256;
  private static final int HASH_SLOTS_PER_BACKEND = 8;

  /**
   * With {@code STEADY_PER_SECOND}, limits how many long-lived connections a burst can add to one
   * backend between two samples.
   */
  private static final int STEADY_BURST = 8;

  private static final int STEADY_PER_SECOND = 100;

  /**
   * The usable backend states, best first. A host whose agent is down still forwards (INV-NET-4),
   * so its backends are the last resort.
   */
  private static final List<BackendState> PREFERENCE =
      List.of(BackendState.HEALTHY, BackendState.EJECTED, BackendState.UNREACHABLE);

  /**
   * Backends that together get a share of new connections. The value is empty unless it is one that
   * a split lists.
   */
  public record Group(String value, int share, List<Backend> backends) {}

  private Rotation() {}

  /** The backends that get new connections. */
  public static List<Backend> active(ServiceSpec spec, List<Backend> backends) {
    return groups(spec, backends).stream().flatMap(group -> group.backends().stream()).toList();
  }

  /**
   * The groups that get new connections. Values that the split does not list are used only if no
   * group is as healthy, so a mistyped value does not stop the service. A share of 0 is never used
   * (INV-SVC-1).
   */
  public static List<Group> groups(ServiceSpec spec, List<Backend> backends) {
    for (BackendState state : PREFERENCE) {
      List<Backend> usable =
          usable(backends, state).stream().filter(b -> !b.isWithdrawn(spec)).toList();
      if (!usable.isEmpty()) {
        List<Group> groups = withShares(spec, usable);
        return groups.isEmpty()
            ? List.of(new Group("", 1, nearest(usable)))
            : groups.stream().map(g -> new Group(g.value, g.share, nearest(g.backends))).toList();
      }
    }
    return List.of();
  }

  private static List<Backend> usable(List<Backend> backends, BackendState state) {
    return backends.stream().filter(b -> b.state() == state && b.weight() > 0).toList();
  }

  /**
   * Divides the shares. Backends that lack the label take those of the empty groups, or a canary
   * among unlabelled replicas would get every connection. They also take the first empty group's
   * place in the order, so that hashed clients stay with the other groups when it fills.
   */
  private static List<Group> withShares(ServiceSpec spec, List<Backend> usable) {
    TrafficSplit split = spec.split();
    if (split == null) {
      return List.of();
    }
    List<Backend> unlabelled = usable.stream().filter(b -> b.isUnlabelled(spec)).toList();
    Map<String, Group> groups = new LinkedHashMap<>();
    split
        .shares()
        .forEach((value, share) -> {
          List<Backend> own = usable.stream().filter(b -> b.group(spec).equals(value)).toList();
          Group group =
              own.isEmpty() ? new Group("", share, unlabelled) : new Group(value, share, own);
          if (share > 0 && !group.backends.isEmpty()) {
            groups.merge(
                group.value, group, (a, b) -> new Group("", a.share + b.share, unlabelled));
          }
        });
    return List.copyOf(groups.values());
  }

  private static List<Backend> nearest(List<Backend> backends) {
    boolean local =
        backends.stream().anyMatch(b -> b.nearby() && b.state() == BackendState.HEALTHY);
    return backends.stream()
        .filter(b -> !local || b.nearby())
        .limit(Frontend.MAX_SLOTS - MAX_WEIGHTED_SLOTS)
        .toList();
  }

  /** The healthy backends to which the split gives no share. */
  public static List<Backend> withoutShare(ServiceSpec spec, List<Backend> backends) {
    if (spec.split() == null) {
      return List.of();
    }
    List<Backend> healthy = usable(backends, BackendState.HEALTHY);
    Set<Backend> sharing = Collections.newSetFromMap(new IdentityHashMap<>());
    withShares(spec, healthy).forEach(group -> sharing.addAll(group.backends));
    return healthy.stream().filter(b -> !sharing.contains(b)).toList();
  }

  /**
   * A frontend for each address and port of the service.
   *
   * @param steady whether the connection counts did not grow in the last sample
   * @param publish which host ports this host can serve
   */
  public static List<Frontend> frontends(
      Service service,
      List<Backend> backends,
      boolean steady,
      IntPredicate publish,
      NetworkPolicies policies) {
    ServiceSpec spec = service.balancing();
    List<Frontend> frontends = new ArrayList<>();
    for (IpAddress virtual : service.addresses()) {
      List<Backend> addressed =
          backends.stream().filter(b -> addressOf(b, virtual).isPresent()).toList();
      List<Group> groups = groups(spec, addressed);
      List<Backend> retained = withoutShare(spec, addressed);
      // The policies of retained backends count too, so that new shares cut no admitted client.
      List<Backend> serving =
          Stream.concat(groups.stream().flatMap(g -> g.backends().stream()), retained.stream())
              .toList();
      boolean hash = spec.algorithm() == Frontend.Algorithm.SOURCE_HASH;
      List<List<Backend>> slots =
          groups.stream()
              .map(g -> hash ? hashed(g.backends()) : interleaved(g.backends(), Backend::weight))
              .toList();
      for (ServicePort port : spec.ports()) {
        Function<Backend, IpPort> target =
            b -> new IpPort(addressOf(b, virtual).orElseThrow(), port.target());
        List<HostPort> served =
            port.published().stream().filter(host -> publish.test(host.port())).toList();
        List<Frontend.Group> targets =
            IntStream.range(0, groups.size())
                .mapToObj(i ->
                    new Frontend.Group(
                        slots.get(i).stream().map(target).toList(),
                        catchUp(groups.get(i).backends(), steady, target)))
                .toList();
        frontends.add(
            new Frontend(
                service.name(),
                port.protocol(),
                new IpPort(virtual.toInetAddress(), port.port()),
                served.stream().filter(host -> host.hasFamily(virtual.isIpv6())).toList(),
                virtual.isIpv6() ? List.of() : proxied(service, served),
                spec.preserveClient(),
                sources(policies, serving, port),
                spec.algorithm(),
                targets.stream().flatMap(group -> group.slots().stream()).toList(),
                targets.size() == 1 ? targets.getFirst().catchUp() : CatchUp.NONE,
                spec.health().probe() instanceof Probe.None
                    && port.protocol() == PortRange.Protocol.TCP,
                spec.split() == null
                    ? Frontend.Split.NONE
                    : new Frontend.Split(
                        targets, turns(groups, hash), retained.stream().map(target).toList()),
                limit(spec, port, addressed, target)));
      }
    }
    return frontends;
  }

  /** UDP has no limit, because nothing shows when a flow has ended. */
  private static Frontend.Limit limit(
      ServiceSpec spec,
      ServicePort port,
      List<Backend> backends,
      Function<Backend, IpPort> target) {
    if (spec.maxConnections() == 0 || port.protocol() != PortRange.Protocol.TCP) {
      return Frontend.Limit.NONE;
    }
    Map<IpPort, String> ids = new LinkedHashMap<>();
    backends.forEach(backend -> ids.put(target.apply(backend), backend.endpoint().id()));
    return new Frontend.Limit(spec.maxConnections(), Collections.unmodifiableMap(ids));
  }

  /**
   * The kernel scales a hash to the number of turns. If each group's turns are adjacent, new shares
   * move only the clients between the old and the new boundary.
   */
  private static List<Integer> turns(List<Group> groups, boolean hash) {
    List<Integer> turns =
        interleaved(IntStream.range(0, groups.size()).boxed().toList(), i -> groups.get(i).share());
    return hash ? turns.stream().sorted().toList() : turns;
  }

  /**
   * The host ports that need a proxy, because NAT can neither change the IP version nor route ::1.
   * A proxy hides client addresses, so a service that preserves them is proxied only on ::1.
   */
  private static List<HostPort> proxied(Service service, List<HostPort> served) {
    if (service.address6() == null && !service.balancing().preserveClient()) {
      return served.stream().filter(host -> host.hasFamily(true)).toList();
    }
    return served.stream()
        .filter(host -> host.covers(HostPort.IPV6_LOOPBACK))
        .map(host -> new HostPort(HostPort.IPV6_LOOPBACK, host.port()))
        .toList();
  }

  private static List<List<IpBlock>> sources(
      NetworkPolicies policies, List<Backend> active, ServicePort port) {
    return port.published().isEmpty()
        ? List.of()
        : active.stream()
            .map(backend -> PublishedAccess.sources(policies, backend.endpoint(), port))
            .filter(blocks -> !blocks.containsAll(IpBlock.ANY))
            .distinct()
            .toList();
  }

  private static Optional<InetAddress> addressOf(Backend backend, IpAddress family) {
    return backend.endpoint().ips().stream()
        .filter(ip -> ip instanceof Inet6Address == family.isIpv6())
        .findFirst();
  }

  /**
   * While connections accumulate, each backend gets just as many as it lacks. While they do not,
   * new ones are short-lived and can all avoid the busiest backends.
   */
  private static CatchUp catchUp(
      List<Backend> active, boolean steady, Function<Backend, IpPort> target) {
    double level =
        active.stream().mapToDouble(b -> (double) b.connections() / b.weight()).max().orElse(0);
    ToIntFunction<Backend> deficit = b -> (int) Math.round(level * b.weight()) - b.connections();
    List<Backend> behind = active.stream().filter(b -> deficit.applyAsInt(b) > 0).toList();
    if (behind.isEmpty()) {
      return CatchUp.NONE;
    }
    int total = behind.stream().mapToInt(deficit).sum();
    List<IpPort> slots = interleaved(behind, deficit).stream().map(target).toList();
    return steady
        ? new CatchUp(slots, Math.max(total, STEADY_BURST), STEADY_PER_SECOND)
        : new CatchUp(slots, total, 1);
  }

  /** Each item in proportion to its weight, with its turns spread evenly over the round. */
  private static <T> List<T> interleaved(List<T> items, ToIntFunction<T> weight) {
    record Turn<I>(double time, I item) {}
    int divisor = items.stream().mapToInt(weight).reduce(0, Rotation::gcd);
    double unit =
        Math.max(
            divisor, items.stream().mapToDouble(weight::applyAsInt).sum() / MAX_WEIGHTED_SLOTS);
    List<Turn<T>> turns = new ArrayList<>();
    for (T item : items) {
      long count = Math.max(1, Math.round(weight.applyAsInt(item) / unit));
      for (long i = 0; i < count; i++) {
        turns.add(new Turn<>((i + 0.5) / (double) count, item));
      }
    }
    return turns.stream().sorted(Comparator.comparingDouble(Turn::time)).map(Turn::item).toList();
  }

  private static int gcd(int a, int b) {
    return b == 0 ? a : gcd(b, a % b);
  }

  /** Weighted rendezvous hashing: a backend that comes or goes moves only its own slots. */
  private static List<Backend> hashed(List<Backend> backends) {
    if (backends.size() < 2) {
      return backends;
    }
    int count =
        backends.size() * HASH_SLOTS_PER_BACKEND <= MIN_HASH_SLOTS
            ? MIN_HASH_SLOTS
            : Frontend.MAX_SLOTS / 2;
    Backend[] owners = new Backend[count];
    double[] best = new double[count];
    for (Backend backend : backends) {
      SplittableRandom scores = new SplittableRandom(backend.endpoint().id().hashCode());
      for (int slot = 0; slot < count; slot++) {
        double score = -backend.weight() / StrictMath.log(scores.nextDouble());
        if (score >= best[slot]) {
          best[slot] = score;
          owners[slot] = backend;
        }
      }
    }
    return List.of(owners);
  }
}
