package io.weft.chaos.scenario;

import io.weft.chaos.nemesis.Pause;
import io.weft.chaos.traffic.Conversation;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.view.MemberView;
import io.weft.node.api.view.VoterView;
import io.weft.simulator.checker.traffic.FlowResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Waits until real agents agree, as the simulator does after a scenario's faults. */
final class LabConvergence {
  private static final int POLL_MILLIS = 100;

  /** Agreement must last this long, since a fault may be noticed only after it has ended. */
  private static final long STAY_NANOS = 1_000_000_000;

  private final ScenarioLab lab;
  private final List<String> hosts;
  private final Clients clients;
  private final RunClock clock;
  private final List<Comparison.Violation> violations = new ArrayList<>();

  LabConvergence(ScenarioLab lab, List<String> hosts, Clients clients, RunClock clock) {
    this.lab = lab;
    this.hosts = hosts;
    this.clients = clients;
    this.clock = clock;
  }

  List<Comparison.Violation> violations() {
    return violations;
  }

  /**
   * Returns when the cluster converged, or null if it missed the scenario's bound.
   *
   * @param idle the workload is over, so endpoints must agree and reach each other too
   */
  @Nullable Long await(boolean idle) {
    long deadlineMillis = clock.millis() + lab.scenario().expect().convergedWithinMillis();
    Map<String, Conversation> probes = new TreeMap<>();
    try {
      long sinceNanos = Long.MAX_VALUE;
      while (clock.nanos() - STAY_NANOS < sinceNanos) {
        Optional<Comparison.Violation> unmet = unmet(idle, probes);
        if (unmet.isPresent() && clock.millis() > deadlineMillis) {
          violations.add(unmet.get());
          return null;
        }
        sinceNanos = unmet.isPresent() ? Long.MAX_VALUE : Math.min(sinceNanos, clock.nanos());
        Pause.millis(POLL_MILLIS);
      }
      return sinceNanos;
    } finally {
      probes.values().forEach(Conversation::close);
    }
  }

  /**
   * Checks for duplicated and corrupted data. Loss is left to the simulator and the {@code traffic}
   * workload, which know which faults excuse it.
   */
  void checkTraffic() {
    for (FlowResult talk : clients.talks()) {
      require(talk.duplicates() == 0, "INV-SEC-2", talk.pair() + ": datagrams were duplicated")
          .ifPresent(violations::add);
      require(talk.wrong() == 0, "INV-NET-1", talk.pair() + ": corrupted data arrived")
          .ifPresent(violations::add);
    }
  }

  private Optional<Comparison.Violation> unmet(boolean idle, Map<String, Conversation> probes) {
    try {
      Optional<Comparison.Violation> control =
          first(hosts, this::members).or(() -> first(hosts, this::registry));
      return idle ? control.or(this::endpoints).or(() -> frames(probes)) : control;
    } catch (ApiException e) {
      return require(false, "INV-MEM-5", e.line());
    }
  }

  private Optional<Comparison.Violation> members(String host) {
    List<String> alive = alive(host).map(MemberView::name).sorted().toList();
    return require(alive.containsAll(hosts), "INV-MEM-2", host + " sees only " + alive + " alive")
        .or(() -> {
          long present =
              lab.cluster().client(host).members().members().stream()
                  .map(MemberView::state)
                  .filter(MembershipTimeline::isPresent)
                  .count();
          return require(
              present <= hosts.size(), "INV-MEM-1", host + " still sees a host that is gone");
        });
  }

  private Stream<MemberView> alive(String host) {
    return lab.cluster().client(host).members().members().stream()
        .filter(member -> member.state().equals("alive"));
  }

  private Optional<Comparison.Violation> registry(String host) {
    ApiClient client = lab.cluster().client(host);
    List<String> voters = client.local().voters().voters().stream().map(VoterView::id).toList();
    boolean quorum =
        2 * alive(host).map(MemberView::id).filter(voters::contains).count() > voters.size();
    return require(
        !quorum || !client.networks().stale(),
        "INV-MEM-5",
        host + " cannot confirm its registry replica");
  }

  private Optional<Comparison.Violation> endpoints() {
    List<List<String>> views =
        hosts.stream()
            .map(host ->
                lab.cluster().client(host).local().endpoints().endpoints().stream()
                    .map(endpoint -> endpoint.network() + " " + endpoint.ip())
                    .sorted()
                    .toList())
            .distinct()
            .toList();
    return require(views.size() <= 1, "INV-SYN-1", "the hosts disagree on the endpoints")
        .or(() ->
            first(
                views,
                view ->
                    require(
                        Set.copyOf(view).size() == view.size(),
                        "INV-IPAM-1",
                        "two endpoints share an address")));
  }

  private Optional<Comparison.Violation> frames(Map<String, Conversation> probes) {
    return first(
        clients.networks(),
        network ->
            require(
                probes.computeIfAbsent(network, clients::talk).allCarriedSince(0),
                "INV-NET-1",
                "the endpoints of " + network + " do not all reach each other"));
  }

  private static <T> Optional<Comparison.Violation> first(
      List<T> items, Function<T, Optional<Comparison.Violation>> check) {
    return items.stream().map(check).flatMap(Optional::stream).findFirst();
  }

  private Optional<Comparison.Violation> require(boolean holds, String invariant, String detail) {
    return holds || !lab.scenario().expect().checks(invariant)
        ? Optional.empty()
        : Optional.of(new Comparison.Violation("real", invariant, detail));
  }
}
