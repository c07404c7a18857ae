package io.weft.node.dataplane;

import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.linux.nftables.TableReconciler;
import io.weft.linux.nftables.TableState;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.PolicyDirection;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The table in an isolated container that closes every interface which the host's rules do not
 * cover yet. An engine can connect a running container to another network at any time, even while
 * the agent is down.
 *
 * @param namespace the host's ID for the container's network namespace
 * @param mac that of one of the container's Weft interfaces
 * @param directions those in which it is isolated; with none, the table is removed
 * @param filtered the indexes of the host's interfaces that lead to it, and at which policy applies
 * @param onLan those of them on a bridge that has an uplink, whose frames pass no rule
 */
record InterfaceGuard(
    String netns,
    int namespace,
    MacAddress mac,
    Set<PolicyDirection> directions,
    Set<Integer> filtered,
    Set<Integer> onLan) {
  private static final Table TABLE = Table.inet("weft-interfaces");

  /** The name prefix that engines give to interfaces. Others belong to nested workloads. */
  private static final String ENGINES = "eth";

  /**
   * The result of {@link #apply}.
   *
   * @param refused the names of the interfaces that are set down
   * @param inputs what the table was rendered from; empty if the next check must rewrite it
   */
  record Applied(List<String> refused, List<Object> inputs, TableState table) {
    static final Applied NOTHING = new Applied(List.of(), List.of(), TableState.NONE);
  }

  /** Installs the table, and sets the interfaces that no rule can cover down. */
  Applied apply(Applied last) {
    try (NetworkNamespace container = NetworkNamespace.open(Path.of(netns));
        Kernel inside = LinuxKernel.open(container)) {
      TableReconciler table = new TableReconciler(inside.nftables(), TABLE);
      if (directions.isEmpty()) {
        table.remove();
        return Applied.NOTHING;
      }
      List<LinkState> links = inside.links();
      LinkState.Peer host =
          links.stream()
              .filter(link -> mac.equals(link.mac()))
              .flatMap(link -> Stream.ofNullable(link.peer()))
              .findFirst()
              .orElse(null);
      if (host == null) {
        return Applied.NOTHING;
      } // the path leads to another container by now
      List<LinkState> outward = links.stream().filter(InterfaceGuard::leadsOut).toList();
      // A veth pair to a third namespace, such as a Swarm network's, leads only to other
      // containers.
      Map<Boolean, List<Integer>> byCover =
          outward.stream()
              .collect(
                  Collectors.partitioningBy(
                      link ->
                          link.kind().equals(LinkState.VETH)
                              && link.peer() != null
                              && (link.peer().namespace() != host.namespace()
                                  || filtered.contains(link.peer().index())),
                      Collectors.mapping(LinkState::index, Collectors.toList())));
      List<Object> inputs = List.of(directions, byCover);
      TableState state = inside.nftables().state(TABLE);
      // A needless write would announce a change, and so cause the next check.
      if (!inputs.equals(last.inputs()) || !state.equals(last.table())) {
        Ruleset rules = new Ruleset(TABLE);
        directions.forEach(direction -> render(rules, direction, byCover));
        var _ = table.apply(rules);
        state = inside.nftables().state(TABLE);
        // The container may have changed the table before its state was read.
        if (inside.nftables().list(TABLE).filter(rules.listing()::equals).isEmpty()) {
          inputs = List.of();
        }
      }
      // A raw socket bypasses the table, which is harmless only where the host's rules are about to
      // follow.
      List<LinkState> refused =
          outward.stream()
              .filter(link ->
                  !link.kind().equals(LinkState.VETH)
                      || (link.peer() != null
                          && link.peer().namespace() == host.namespace()
                          && onLan.contains(link.peer().index())))
              .toList();
      refused.stream()
          .filter(LinkState::up)
          .forEach(link -> inside.change(new KernelChange.SetUp(link.name(), false)));
      return new Applied(refused.stream().map(LinkState::name).toList(), inputs, state);
    }
  }

  private static boolean leadsOut(LinkState link) {
    return (link.kind().isEmpty() && link.index() > 1)
        || (link.peer() != null && link.master() == null);
  }

  private static void render(
      Ruleset rules, PolicyDirection direction, Map<Boolean, List<Integer>> byCover) {
    boolean ingress = direction == PolicyDirection.INGRESS;
    String chain = direction.toString();
    Field device = ingress ? Field.IIF : Field.OIF;
    rules.chain(
        chain, ingress ? TableChange.PREROUTING : TableChange.POSTROUTING, KernelIds.CHAIN_POLICY);
    byCover
        .getOrDefault(true, List.of())
        .forEach(index -> rules.rule(chain).is(device, index).accept());
    rules.rule(chain).reply().accept();
    rules.rule(chain).related().accept();
    byCover
        .getOrDefault(false, List.of())
        .forEach(index -> rules.rule(chain).is(device, index).drop());
    (ingress ? rules.rule(chain).inByName(ENGINES) : rules.rule(chain).outByName(ENGINES)).drop();
  }
}
