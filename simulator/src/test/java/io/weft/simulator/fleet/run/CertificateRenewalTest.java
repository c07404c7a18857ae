package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.identity.core.Grants;
import io.weft.identity.core.IdentityController;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.extension.ExtensionSlot;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.ClusterCa;
import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.scenario.Overrides;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Certificates through the faults that a day's lifetime must outlast (INV-ID-1). */
@Tag("ci")
final class CertificateRenewalTest {
  private record Event(double seconds, String kind, int host, String detail) {}

  private final List<Event> events = new ArrayList<>();
  private FleetRun run;

  private void start(String faults, String steps) {
    start("3", faults, steps);
  }

  private void start(String hosts, String faults, String steps) {
    String text =
        """
        duration: 100s
        hosts: %s
        workload:
          - {at: 3s, createNetwork: {name: blue, subnet: 10.32.0.0/16}}
          - {at: 6s, attach: {network: blue, labels: {app: db}}}
          - {at: 10s, declareIdentity: {name: db, network: blue, select: {app: db}, hosts: [1, 3], lifetime: 60s}}
          %s
        faults: [%s]
        """
            .formatted(hosts, steps, faults);
    RunObserver observer =
        new RunObserver() {
          @Override
          public void event(long atNanos, String kind, int host, String detail) {
            events.add(new Event(atNanos / 1e9, kind, host, detail));
          }
        };
    run = new FleetRun(Overrides.apply(text, "identities", Map.of()), 1, observer);
    run.schedule();
  }

  private IdentityController at(int second, int host) {
    run.looking(second * 1_000_000_000L);
    assertThat(run.fleet.findings().violations()).isEmpty();
    return (IdentityController)
        run.fleet.host(host).core().controller(ExtensionSlot.class).installed().orElseThrow();
  }

  private static List<String> served(IdentityController host) {
    return host.grants().orElseThrow().endpoints().values().stream()
        .flatMap(endpoint -> endpoint.identities().stream())
        .toList();
  }

  private static List<String> problems(IdentityController host) {
    List<String> found = new ArrayList<>();
    host.problems(problem -> found.add(problem.severity() + " " + problem.code()));
    return found;
  }

  private List<Double> issuedTo(String host) {
    return events.stream()
        .filter(event -> event.kind().equals("svid-issued") && event.detail().contains(host))
        .map(Event::seconds)
        .toList();
  }

  @Test
  void aCutOffHostServesUntilExpiryAndSaysSo() {
    start(
        "{at: 15s, for: 65s, isolate: {hosts: [3]}}, {at: 20s, for: 3s, crash: {hosts: [3]}}", "");
    assertThat(served(at(14, 2))).as("not named").isEmpty();
    assertThat(served(at(30, 3))).as("after a restart without a quorum").containsExactly("db");
    assertThat(problems(at(30, 3))).isEmpty();
    assertThat(problems(at(60, 3))).containsExactly("WARN svid-unavailable");
    assertThat(served(at(60, 3))).containsExactly("db");
    assertThat(served(at(75, 3))).isEmpty();
    assertThat(problems(at(75, 3))).containsExactly("FAIL svid-unavailable");
    assertThat(served(at(99, 3))).containsExactly("db");
    assertThat(problems(at(99, 3))).isEmpty();

    List<Double> times = issuedTo("host h1 ");
    assertThat(times.get(1) - times.get(0)).as("half of the lifetime").isBetween(29.0, 31.0);
  }

  @Test
  void aRemovedHostGetsNoRenewalAndANewContainerNeedsNoQuorum() {
    start(
        "{at: 15s, for: 80s, isolate: {hosts: [3]}}",
        "- {at: 20s, attach: {network: blue, labels: {app: db}, hosts: [3]}}\n  - {at: 28s, removeHost: {host: 3}}");
    assertThat(served(at(26, 3))).containsExactly("db", "db");
    assertThat(served(at(90, 3))).isEmpty();
    assertThat(issuedTo("host h3 ")).allMatch(seconds -> seconds < 15);
  }

  @Test
  void aNewSelectorBringsANewKey() {
    start(
        "",
        "- {at: 8s, attach: {network: blue, labels: {app: report}}}\n  - {at: 20s, declareIdentity: {name: db, network: blue, select: {app: report}, hosts: [1, 3], lifetime: 60s}}");
    Grants before = at(15, 3).grants().orElseThrow();
    assertThat(at(25, 3).grants().orElseThrow().svids()).hasSize(1).isNotEqualTo(before.svids());
  }

  @Test
  void aWorkerGetsOneCertificateASecondAfterABurst() {
    String step =
        "- {at: 12s, declareIdentity: {name: n%d, network: blue, select: {app: late}, hosts: [1, 3], lifetime: 1h}}\n  ";
    start(
        "[h1, h2, {name: h3, role: worker}]",
        "",
        IntStream.range(0, 80).mapToObj(step::formatted).collect(Collectors.joining())
            + "- {at: 20s, attach: {network: blue, labels: {app: late}}}");
    assertThat(served(at(25, 1))).as("an admin").hasSize(81);
    assertThat(served(at(25, 3))).hasSizeBetween(64, 70);
    assertThat(served(at(99, 3))).hasSize(81);
  }

  @Test
  void aNewCaBringsANewRoot() {
    start("", "");
    Grants before = at(15, 3).grants().orElseThrow();
    List<Object> results = new ArrayList<>();
    ClusterCa next =
        ClusterCa.successor(
            run.fleet.host(1).core().identity().caCertificate(),
            Instant.ofEpochMilli(run.fleet.host(1).wallMillis()));
    run.fleet.host(1).ask(new HostInput.RotateCa(next, Reply.of(results::add, results::add)));

    Grants both = at(25, 3).grants().orElseThrow();
    assertThat(results).singleElement().isNotInstanceOf(Refusal.class);
    assertThat(both.roots()).hasSize(2).endsWith(before.roots().getFirst());
    assertThat(both.svids()).isEqualTo(before.svids());
    assertThat(at(50, 3).grants().orElseThrow().svids()).hasSize(1).isNotEqualTo(before.svids());
  }
}
