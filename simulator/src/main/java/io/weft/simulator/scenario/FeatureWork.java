package io.weft.simulator.scenario;

import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.WorkloadIdentity;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A workload step for the services, policies, DNS records, limits, routes or identities of one
 * network.
 */
public sealed interface FeatureWork extends Work
    permits Work.CreateService,
        FeatureWork.RemoveService,
        FeatureWork.SplitService,
        FeatureWork.FailBackends,
        FeatureWork.DrainBackends,
        FeatureWork.DnsRecord,
        FeatureWork.LimitBandwidth,
        FeatureWork.DeclareRoute,
        FeatureWork.DeclareIdentity,
        FeatureWork.RemoveIdentity,
        FeatureWork.ApplyPolicy,
        FeatureWork.RemovePolicy,
        FeatureWork.Resolve,
        FeatureWork.FlushRuleset,
        FeatureWork.AdvertiseRoute,
        FeatureWork.WithdrawRoute {
  String network();

  /** Its key in scenario files. */
  default String key() {
    String type = getClass().getSimpleName();
    return Character.toLowerCase(type.charAt(0)) + type.substring(1);
  }

  /** Removes a service. */
  record RemoveService(long atMillis, String name, String network) implements FeatureWork {}

  /** Sets a service's split, given as for {@code weft service update --split}. */
  record SplitService(long atMillis, String name, String network, String split)
      implements FeatureWork {}

  /** The endpoints on these hosts fail health checks and refuse their services' clients. */
  record FailBackends(long atMillis, long untilMillis, String network, List<Integer> hosts)
      implements FeatureWork {}

  /** Drains the backends that a service has on these hosts at that time. */
  record DrainBackends(long atMillis, String name, String network, List<Integer> hosts)
      implements FeatureWork {}

  /**
   * Changes the custom A records of a name.
   *
   * @param action add, set or remove; or apply, which sets them as {@code weft apply} does
   * @param addresses empty only to remove them all
   */
  record DnsRecord(
      long atMillis, String network, String name, String action, List<String> addresses)
      implements FeatureWork {
    public static final List<String> ACTIONS = List.of("add", "set", "remove", "apply");
  }

  /** Sets the network's default limits, in bits per second; 0 for none. */
  record LimitBandwidth(long atMillis, String network, long ingress, long egress)
      implements FeatureWork {}

  /** A manifest declares that each of the hosts advertises a subnet, or prunes that route. */
  record DeclareRoute(
      long atMillis, String network, String subnet, List<Integer> hosts, boolean prune)
      implements FeatureWork {}

  /** Creates or replaces a workload identity for the selected endpoints on these hosts. */
  record DeclareIdentity(
      long atMillis,
      String name,
      String network,
      SortedMap<String, String> select,
      List<Integer> hosts,
      long lifetimeMillis)
      implements FeatureWork {
    /** The identity, given the names of its hosts. */
    public WorkloadIdentity on(List<String> hostNames) {
      return new WorkloadIdentity(
          name, network, new LabelSelector(select), hostNames, lifetimeMillis, null);
    }
  }

  /** Removes a workload identity. */
  record RemoveIdentity(long atMillis, String name, String network) implements FeatureWork {}

  /** Creates or replaces a policy. It isolates the directions whose rules are not null. */
  record ApplyPolicy(
      long atMillis,
      String name,
      String network,
      SortedMap<String, String> select,
      @Nullable List<Rule> ingress,
      @Nullable List<Rule> egress)
      implements FeatureWork {
    /** A copy of this step with the given rules. */
    public ApplyPolicy with(@Nullable List<Rule> in, @Nullable List<Rule> out) {
      return new ApplyPolicy(atMillis, name, network, select, in, out);
    }
  }

  /**
   * Allows the peers with these labels, in a subnet or under these domains; otherwise any peer.
   *
   * @param ports such as {@code tcp/80}; empty for all
   */
  record Rule(
      @Nullable SortedMap<String, String> peers,
      @Nullable String cidr,
      List<String> ports,
      List<String> domains,
      List<String> privateRanges) {
    /** A rule without domains. */
    public Rule(
        @Nullable SortedMap<String, String> peers, @Nullable String cidr, List<String> ports) {
      this(peers, cidr, ports, List.of(), List.of());
    }
  }

  /** The selected endpoints keep resolving a name, to the subnet's next {@code count} addresses. */
  record Resolve(
      long atMillis,
      String network,
      SortedMap<String, String> select,
      String name,
      String subnet,
      int count)
      implements FeatureWork {}

  /** The network's hosts lose the policy tables that {@code nft flush ruleset} deletes. */
  record FlushRuleset(long atMillis, String network) implements FeatureWork {}

  /** Removes a policy. */
  record RemovePolicy(long atMillis, String name, String network) implements FeatureWork {}

  /** Each of the hosts advertises a subnet behind it. */
  record AdvertiseRoute(
      long atMillis, String network, String subnet, List<Integer> hosts, int metric)
      implements FeatureWork {}

  /** Each of the hosts stops advertising a subnet. */
  record WithdrawRoute(long atMillis, String network, String subnet, List<Integer> hosts)
      implements FeatureWork {}
}
