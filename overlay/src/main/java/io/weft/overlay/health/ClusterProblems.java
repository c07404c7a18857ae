package io.weft.overlay.health;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.query.ClusterQueries;
import io.weft.overlay.agent.query.ReplicaQueries;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.hosts.Replacements;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Problems of membership and the registry. */
public final class ClusterProblems {
  public static final String NOT_SYNCHRONIZED = "not-synchronized";

  private static final int MAX_NAMES = 5;

  /** A host is registered before its agent starts, which may take this long. */
  public static final long JOIN_GRACE_MILLIS = 30_000;

  private ClusterProblems() {}

  public static void find(
      ReplicaQueries core, Quorum quorum, long wallMillis, Consumer<Problem> report) {
    registry(core, quorum, report);
    Set<NodeId> joining = joining(core, wallMillis);
    caKey(core.registry(), quorum, awaitingKey(core, wallMillis).size(), report);
    List<Member> members = core.members();
    List<String> failed =
        unreachable(core).stream()
            .filter(host -> !joining.contains(host.id()))
            .map(host -> label(core.registry(), host))
            .toList();
    if (!failed.isEmpty()) {
      boolean isolated = members.stream().filter(Member::present).count() <= 1;
      report.accept(
          isolated
              ? Problem.fail(
                  "isolated",
                  "this host reaches no other host: lost " + names(failed),
                  "check this host's network and firewall, and that the other agents are running")
              : Problem.warn(
                  "hosts-unreachable",
                  "cannot reach " + names(failed),
                  "check the network and the agents there; if a host is permanently gone, run 'weft node remove HOST', or 'weft up --replace' on its successor"));
    }
    List<String> degraded =
        members.stream().filter(m -> m.present() && m.degraded()).map(Member::name).toList();
    if (!degraded.isEmpty()) {
      report.accept(
          Problem.warn(
              "gossip-degraded",
              "gossip reaches " + names(degraded) + " only over TCP",
              "allow UDP on the gossip port in both directions"));
    }
  }

  /** A host's name, with its ID if another member has that name too. */
  private static String label(RegistryView view, Host host) {
    return Replacements.named(view, host.name(), _ -> true).size() > 1
        ? host.name() + " (" + host.id().shortForm() + ")"
        : host.name();
  }

  /**
   * The registered hosts that are failed or unknown, because gossip forgets failed members, at the
   * latest on a restart.
   */
  public static List<Host> unreachable(ClusterQueries core) {
    Set<NodeId> accountedFor = new TreeSet<>();
    core.members().stream()
        .filter(m -> m.state() != MemberState.FAILED)
        .forEach(m -> accountedFor.add(m.id()));
    return core.registry().hosts().stream()
        .filter(host -> host.state() == HostState.ACTIVE && !accountedFor.contains(host.id()))
        .toList();
  }

  /** The hosts that have just been registered, and that gossip has yet to see. */
  public static Set<NodeId> joining(ClusterQueries core, long wallMillis) {
    Set<NodeId> joining = justRegistered(core.registry(), wallMillis);
    core.members().forEach(member -> joining.remove(member.id()));
    return joining;
  }

  /**
   * The new hosts that may still receive the CA key. The leader copies the CA key to a new admin
   * only after gossip has seen it.
   */
  private static Set<NodeId> awaitingKey(ClusterQueries core, long wallMillis) {
    RegistryView view = core.registry();
    Set<NodeId> hosts = joining(core, wallMillis);
    if (wantsSecondCopy(view)) {
      justRegistered(view, wallMillis).stream().filter(view::isAdmin).forEach(hosts::add);
    }
    view.caKeyHolders().forEach(holder -> hosts.remove(holder.id()));
    return hosts;
  }

  private static Set<NodeId> justRegistered(RegistryView view, long wallMillis) {
    Set<NodeId> hosts = new TreeSet<>();
    for (Host host : view.hosts()) {
      // Bounded both ways, so that a wrong clock cannot hide a missing host for long.
      if (host.state() == HostState.ACTIVE
          && Math.abs(wallMillis - host.sinceMillis()) < JOIN_GRACE_MILLIS) {
        hosts.add(host.id());
      }
    }
    return hosts;
  }

  private static void registry(ReplicaQueries core, Quorum quorum, Consumer<Problem> report) {
    String voters = quorum.reachable() + " of " + quorum.voters().size() + " voters reachable";
    if (!core.registry().created()) {
      report.accept(
          Problem.fail(
              NOT_SYNCHRONIZED,
              "this host has not received the registry yet",
              "check that a voter is running and reachable on the gossip port; see 'weft peers'"));
    } else if (!quorum.available()) {
      report.accept(
          Problem.fail(
              "no-quorum",
              "no registry quorum ("
                  + voters
                  + "): networks, policies and address blocks cannot change",
              "start or reconnect the voters that 'weft voters' lists, or run 'weft registry recover' if they are permanently lost; existing endpoints keep working"));
    } else if (quorum.reachable() < quorum.voters().size()
        && (quorum.reachable() - 1) * 2 <= quorum.voters().size()) {
      report.accept(
          Problem.warn(
              "quorum-at-risk",
              voters + ": one more failure loses the quorum",
              "restore the missing voters before restarting another; see 'weft voters'"));
    }
    if (core.registryDiverged()) {
      report.accept(
          Problem.fail(
              "registry-diverged",
              "this replica of the registry differs from the leader's",
              "follow 'Replica checks' in the upgrade guide"));
    }
  }

  private static void caKey(
      RegistryView view, Quorum quorum, int joining, Consumer<Problem> report) {
    List<Host> holders = view.caKeyHolders();
    if (quorum.leader() != null && quorum.caKeyHolders().isEmpty()) {
      report.accept(
          Problem.fail(
              "ca-key-missing",
              "no live host has the CA key, so no host can join",
              "recover the registry on a host that has it; if every copy is lost, run 'weft registry recover --new-ca'"));
    } else if (holders.size() == 1
        && view.hosts().stream().filter(host -> host.state() == HostState.ACTIVE).count()
            > 1 + joining) {
      report.accept(
          Problem.warn(
              "ca-key-single-copy",
              "only " + holders.getFirst().name() + " has the CA key",
              secondCopyRemedy(view)));
    }
  }

  private static boolean wantsSecondCopy(RegistryView view) {
    return view.wantsStandby() || view.wantedVoters().size() > 1;
  }

  private static String secondCopyRemedy(RegistryView view) {
    if (wantsSecondCopy(view)) {
      return "start, join or promote another admin, which then receives a copy";
    }
    return "pin three voters, or run 'weft voters auto' to allow a recovery host";
  }

  /** A list short enough for one line. */
  public static String names(List<String> names) {
    String first = String.join(", ", names.stream().sorted().limit(MAX_NAMES).toList());
    return names.size() > MAX_NAMES
        ? first + " and " + (names.size() - MAX_NAMES) + " more"
        : first;
  }
}
