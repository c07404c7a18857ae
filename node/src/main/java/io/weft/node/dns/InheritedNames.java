package io.weft.node.dns;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.node.dns.state.DnsState;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The previous agent's endpoints of the hosts that this one has not heard from yet. */
final class InheritedNames {
  /** As long as policies keep admitting those endpoints. */
  private static final Duration LIFETIME = Duration.ofSeconds(45);

  private record Address(String networkId, InetAddress ip) {}

  private record Holder(NodeId host, String id) {}

  private final long since;
  private final Map<Address, Holder> holders = new HashMap<>();
  private Map<String, List<EndpointRecord>> tasks;
  private ClusterEndpoints left;
  private ClusterEndpoints seen = ClusterEndpoints.NONE;

  InheritedNames(DnsState previous, NodeId self, long now) {
    since = now;
    tasks = previous.preferences().tasks();
    left =
        self.equals(previous.preferences().self())
            ? previous.endpoints().with(self, List.of())
            : ClusterEndpoints.NONE;
    left.diff(
        ClusterEndpoints.NONE,
        (_, _) -> {},
        (host, endpoint) ->
            addresses(endpoint).forEach(at -> holders.put(at, new Holder(host, endpoint.id()))));
  }

  /** Drops what has expired or been superseded, and returns whether there was any. */
  @SuppressWarnings("ReferenceEquality") // this runs after every step
  boolean prune(Supplier<ClusterEndpoints> live, Supplier<Collection<Member>> members, long now) {
    ClusterEndpoints before = left;
    if (before.byHost().isEmpty()) {
      return false;
    }
    ClusterEndpoints current = live.get();
    current.diff(seen, (_, _) -> {}, this::supersede);
    seen = current;
    for (Member member : members.get()) {
      if (member.state() == MemberState.LEFT || (member.present() && member.version() > 0)) {
        drop(member.id());
      }
    }
    if (left.byHost().isEmpty() || now - since > LIFETIME.toNanos()) {
      left = ClusterEndpoints.NONE;
      seen = ClusterEndpoints.NONE;
      tasks = Map.of();
      holders.clear();
    }
    return left != before;
  }

  private void supersede(NodeId host, EndpointRecord endpoint) {
    drop(host);
    for (Address address : addresses(endpoint)) {
      Holder old = holders.remove(address);
      if (old != null) {
        left = left.with(old.host(), left.of(old.host()).with(old.id(), null));
      }
    }
  }

  private void drop(NodeId host) {
    if (left.byHost().containsKey(host)) {
      left = left.with(host, List.of());
    }
  }

  ClusterEndpoints addTo(ClusterEndpoints live) {
    ClusterEndpoints all = live;
    for (var host : left.byHost().entrySet()) {
      all = all.with(host.getKey(), host.getValue());
    }
    return all;
  }

  List<EndpointRecord> addTo(String service, List<EndpointRecord> live) {
    List<EndpointRecord> all = new ArrayList<>(live);
    for (EndpointRecord task : tasks.getOrDefault(service, List.of())) {
      Holder holder = holders.get(addresses(task).getFirst());
      if (holder != null && left.of(holder.host()).containsKey(task.id())) {
        all.add(task);
      }
    }
    return all;
  }

  private static List<Address> addresses(EndpointRecord endpoint) {
    return endpoint.ips().stream().map(ip -> new Address(endpoint.networkId(), ip)).toList();
  }
}
