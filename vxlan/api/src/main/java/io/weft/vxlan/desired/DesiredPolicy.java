package io.weft.vxlan.desired;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The policies and source checks that a host enforces.
 *
 * @param revision increases whenever a policy changes; 0 if there has never been one
 * @param anyEgress whether any network has an egress policy; a gateway device can come up before
 *     its network is planned here
 * @param restored the IDs of the endpoints that are {@link FilterNetwork#UNCONFIRMED} only because
 *     this agent has just started
 * @param owner the prefix of this host's node ID, which distinguishes its revisions from those of a
 *     former cluster; 0 in a plan that no agent made, such as {@link #NONE}
 * @param keepTables whether a host without networks still needs its tables, because they may be its
 *     only record of the revision after a restart
 * @param anyIngress whether any network has an ingress policy; as with {@code anyEgress}, the rules
 *     must precede the container
 */
public record DesiredPolicy(
    long revision,
    List<FilterNetwork> networks,
    boolean anyEgress,
    Set<String> restored,
    long owner,
    boolean keepTables,
    boolean anyIngress) {
  /** A local endpoint and its network. */
  public record Endpoint(FilterNetwork network, FilterNetwork.Port port) {}

  /** The policy of a host without endpoints. */
  public static final DesiredPolicy NONE = new DesiredPolicy(0, List.of(), false);

  /** Copies the list. */
  public DesiredPolicy {
    networks = List.copyOf(networks);
  }

  /** Creates a policy without an owner or restored endpoints. */
  public DesiredPolicy(long revision, List<FilterNetwork> networks, boolean anyEgress) {
    this(revision, networks, anyEgress, Set.of(), 0, false);
  }

  /** Creates a policy that does not know of other hosts' ingress policies. */
  public DesiredPolicy(
      long revision,
      List<FilterNetwork> networks,
      boolean anyEgress,
      Set<String> restored,
      long owner,
      boolean keepTables) {
    this(revision, networks, anyEgress, restored, owner, keepTables, false);
  }

  /** The endpoints that are isolated for ingress, except pods, by {@link #containerOf}. */
  public Map<String, List<Endpoint>> publishedFilters() {
    return networks.stream()
        .flatMap(network ->
            network.ports().values().stream()
                .filter(network::filtersPublished)
                .map(port -> new Endpoint(network, port)))
        .collect(Collectors.groupingBy(endpoint -> containerOf(endpoint.port())));
  }

  /** The rules that open a port of a container with these {@link #publishedFilters}. */
  public static Stream<FilterPolicy.Rule> rulesFor(List<Endpoint> filters, PortRange target) {
    return filters.stream().flatMap(each -> each.network().rulesFor(each.port(), target));
  }

  /** A key that the endpoints of one container share. */
  public static String containerOf(FilterNetwork.Port port) {
    return port.port().netns().isEmpty() ? port.port().endpointId() : port.port().netns();
  }
}
