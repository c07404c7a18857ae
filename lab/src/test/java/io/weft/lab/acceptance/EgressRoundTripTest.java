package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.lab.acceptance.EgressJobs.Step;
import io.weft.node.api.view.WorkloadFlowView;
import io.weft.node.api.view.WorkloadFlowsView;
import io.weft.testing.Programs;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs generated jobs without a policy, then with their suggestion audited, then with it enforced.
 * What was observed must keep working, and any other step must fail exactly if the audit listed it.
 *
 * <p>The property {@code roundtrip.seed} is the first seed, and {@code roundtrip.minutes} is the
 * time for which further seeds follow.
 */
@Tag("slow")
final class EgressRoundTripTest {
  private static final int PATIENT_SECONDS = 60;
  private static final int DENIED_SECONDS = 1;

  private Host host;
  private Internet internet;
  private String environment = "";
  private String context = "";

  @Test
  void observedStepsKeepWorkingAndTheAuditPredictsEveryDenial() throws Exception {
    Programs.require("apt-get", "dpkg");
    try (DockerHosts hosts = DockerHosts.create("round-trip", 1)) {
      host = hosts.host(1);
      internet = new Internet(hosts);
      internet.connect(host);
      host.startDocker();
      hosts.startCluster();
      provideApt(hosts.router());
      long end =
          System.nanoTime() + Duration.ofMinutes(Long.getLong("roundtrip.minutes", 0)).toNanos();
      long seed = Long.getLong("roundtrip.seed", 1);
      do {
        roundTrip(seed++);
      } while (System.nanoTime() - end < 0);
    }
  }

  /** Starts a mirror, and makes an image with this machine's apt. */
  private void provideApt(Host router) {
    router.sh(
        """
        mkdir /run/mirror
        printf 'Package: hello\\nVersion: 1\\nArchitecture: all\\nFilename: hello.deb\\nSize: 1\\n' >/run/mirror/Packages
        busybox httpd -h /run/mirror -p %d
        """
            .formatted(EgressJobs.MIRROR_PORT));
    host.sh(
        """
        mkdir -p /run/image; cd /run/image; tar -xf ../busybox.tar
        mkdir -p etc/apt/{apt.conf,preferences,sources.list}.d var/lib/{dpkg,apt/lists/partial} var/cache/apt tmp
        touch var/lib/dpkg/status
        echo 'http 80/tcp' >etc/services
        cat >update <<'END'
        echo "deb [trusted=yes] http://$1/ ./" >/etc/apt/sources.list
        apt-get -o APT::Sandbox::User=root -o Acquire::Retries=0 --error-on=any update && apt-get -s install hello
        END
        programs=$(echo /usr/bin/{apt-get,dpkg} /usr/lib/apt/methods/{http,store,gpgv})
        cp -L --parents $programs $(ldd $programs | grep -oP '/\\S+(?= \\()' | sort -u) /usr/share/dpkg/*table .
        tar -c . | docker import - %s
        """
            .formatted(EgressJobs.IMAGE));
  }

  private void roundTrip(long seed) throws Exception {
    context = "-Droundtrip.seed=" + seed;
    System.out.println(context);
    EgressJobs jobs = new EgressJobs(new Random(seed));
    List<String> networks = List.of("front" + seed, "back" + seed);
    deploy(jobs, networks, seed);
    expect("observed", jobs, _ -> 0, List.of());

    // Only one of a container's networks has its default route.
    List<String> restricted =
        seed % 3 == 1 ? networks : List.of(networks.get(seed % 3 == 0 ? 1 : 0));
    StringBuilder policy = new StringBuilder();
    restricted.forEach(network ->
        policy
            .append("---\n")
            .append(host.sh("weft policy suggest --domains " + network))
            .append('\n'));
    context += "\n" + policy;
    Files.writeString(host.path("/run/policy.yaml"), policy);
    host.sh("weft policy apply --audit /run/policy.yaml");
    assertThat(wouldDeny(restricted)).as(context).isEmpty();
    expect("audited", jobs, _ -> PATIENT_SECONDS, jobs.strays());
    List<String> denied = wouldDeny(restricted);
    for (String network : restricted) {
      host.sh(environment + canary(PATIENT_SECONDS));
      until(
          "the audit of " + network + " lists a container with two networks",
          () -> wouldDeny(List.of(network)).contains("203.0.113.9"));
    }

    host.sh("weft policy apply /run/policy.yaml");
    until("the policy is enforced", () -> !host.succeeds(environment + canary(DENIED_SECONDS)));
    expect(
        "enforced",
        jobs,
        stray -> denied.contains(stray.destination()) ? DENIED_SECONDS : PATIENT_SECONDS,
        jobs.strays().stream().filter(stray -> !denied.contains(stray.destination())).toList());

    host.sh(environment + "docker compose down -t 0");
    host.client().policies().policies().stream()
        .sorted(Comparator.comparing(p -> p.tests() == null))
        .forEach(p ->
            host.client().removePolicy(p.spec() == null ? p.name() : p.network() + "/" + p.name()));
    for (String network : networks) {
      until(network + " is removed", () -> host.succeeds("weft network rm " + network));
    }
  }

  private static String canary(int seconds) {
    return "docker compose exec -T server timeout " + seconds + " wget -qO- http://203.0.113.9";
  }

  private void deploy(EgressJobs jobs, List<String> networks, long seed) throws Exception {
    internet.publish(jobs.records.toArray(String[]::new));
    Files.writeString(host.path("/run/compose.yaml"), jobs.composeFile());
    int octet = 2 * Math.floorMod(seed, 50);
    environment =
        "export COMPOSE_FILE=/run/compose.yaml COMPOSE_PROJECT_NAME=ci FRONT=%s BACK=%s FIXED=10.%d.255.1\n"
            .formatted(networks.getFirst(), networks.getLast(), octet + 1);
    for (String network : networks) {
      host.sh(
          "weft network create %s --subnet 10.%d.0.0/16 --reserve 10.%<d.255.0/24"
              .formatted(network, octet++));
      until("Docker has " + network, () -> host.succeeds("docker network inspect " + network));
    }
    host.sh(environment + "docker compose up -d server pod");
  }

  private void expect(
      String phase, EgressJobs jobs, ToIntFunction<Step> straySeconds, List<Step> strays) {
    var outcome = host.run(environment + jobs.script(PATIENT_SECONDS, straySeconds));
    assertThat(outcome.out().lines())
        .as("the steps that pass when %s, %s%n%s", phase, context, outcome.err())
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(jobs.steps().stream(), strays.stream()).map(Step::id).toList());
  }

  /** Omits lookups that fail anyway, and Docker's own queries, which Weft's resolver takes over. */
  private List<String> wouldDeny(List<String> networks) {
    return networks.stream()
        .flatMap(network ->
            host
                .client()
                .get("/v1/workload-flows?domains=true&network=" + network, WorkloadFlowsView.class)
                .flows()
                .stream())
        .filter(flow -> flow.verdict().equals(WorkloadFlowView.WOULD_DENY) && flow.passed())
        .map(flow -> Objects.requireNonNullElse(flow.to().domain(), flow.to().name()))
        .filter(destination -> !destination.equals(Internet.RESOLVER))
        .toList();
  }
}
