package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.Lab;
import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.lab.acceptance.StoredRelease.Listing;
import io.weft.node.api.ApiException;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/**
 * Starts this build's agents on the data directories and backups of every release.
 *
 * <p>Certificates, tokens and quarantines in those files expire, so the agents' clocks show an hour
 * after the release stopped, whatever today's date is.
 */
@Tag("ci")
final class StoredReleasesTest {
  private static final String RELEASES = "io.weft.lab.acceptance.StoredRelease#";
  private static final Duration DOWNTIME = Duration.ofHours(1);
  private static final String UNPACKED = "/run/stored";

  /** A restore drops all tokens, chooses the voters again, and keeps the host that joined since. */
  private static final Set<String> DIFFER_AFTER_A_RESTORE =
      Set.of("tokens", "voters", "registry/changes");

  private StoredRelease release;
  private DockerHosts hosts;
  private String weft;

  @AfterEach
  void removeHosts() {
    if (hosts != null) {
      hosts.close();
    }
  }

  @ParameterizedTest
  @MethodSource(RELEASES + "firstAndLast")
  void aClusterLosesNothingInAFullStopAndItsBackupRestores(StoredRelease stored) throws Exception {
    createHosts(stored, 5);
    List<Integer> cluster = List.of(1, 2, 3, 4);
    cluster.forEach(host -> install(host, "h" + host));
    start(cluster);
    assertListings(release.upgradedListings("registry", "hosts"), cluster);
    eventually(
        () -> assertThat(request(1, "keys/pending", "").required("gossip").asBoolean()).isFalse());
    if (release.hasHostsToRevoke()) {
      assertThat(request(1, "keys", "").at("/gossip/accepted/0").asInt())
          .isGreaterThan(storedGossipEpoch("registry"));
    }
    assertStoredPolicyIsEnforced();

    // The join needs the stored token and the CA key, and the restore must not undo it.
    hosts.host(1).sh("weft network create later");
    hosts.host(5).sh(weft + " join 192.0.2.2 --token-file " + UNPACKED + "/join-token");
    hosts.host(1).stopAgent();
    hosts.host(1).sh(weft + " registry restore --yes " + release.backup());
    start(List.of(1));
    assertThat(request(1, "registry/changes", "").findValuesAsString("name"))
        .contains("h1", "h2", "h3", "h4", "h5");
    // It never started, and a silent host may be using any network after a restore.
    eventually(() -> hosts.host(1).sh("weft node revoke h5"));
    assertListings(
        release.listingsAfterRevocations("registry", "hosts").stream()
            .filter(each -> !DIFFER_AFTER_A_RESTORE.contains(each.route()))
            .toList(),
        cluster);
    assertThat(request(1, "tokens", "").required("tokens")).isEmpty();
    cluster.forEach(this::awaitCurrentLevel);
    assertStoredPolicyIsEnforced();
    cluster.forEach(host -> assertAuditLogContinues(host, "h" + host));
    assertNothingWasDamaged(cluster);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource(RELEASES + "inBetween")
  void soDoesAClusterOfAnyOtherRelease(StoredRelease stored) throws Exception {
    aClusterLosesNothingInAFullStopAndItsBackupRestores(stored);
  }

  /** A replica skips the entries that it has, so only a voter without one shows their effect. */
  @ParameterizedTest
  @MethodSource(RELEASES + "all")
  void theRaftSnapshotAndLogReplayToTheSameRegistry(StoredRelease stored) throws Exception {
    createHosts(stored, 2);
    List<Integer> voters = List.of(1, 2);
    for (int host : voters) {
      install(host, "h" + host);
      hosts.host(host).sh("cd /var/lib/weft; test -s raft/snapshot; rm -f registry registry.tail");
    }
    voters.forEach(this::spawnAgent);
    assertListings(release.upgradedListings("registry"), voters);
    assertGossipEpochIsKept("registry");
    assertNothingWasDamaged(voters);
  }

  @ParameterizedTest
  @MethodSource(RELEASES + "firstAndLast")
  void aRecoveredVoterOpensAfterACrash(StoredRelease stored) throws Exception {
    createHosts(stored, 1);
    install(1, "recovered");
    spawnAgent(1);
    assertListings(release.upgradedListings("recovered"), List.of(1));
    assertGossipEpochIsKept("recovered");
    // The registry takes writes although the other hosts, which have the old build, are down.
    eventually(() -> hosts.host(1).sh("weft network create later --subnet 10.71.0.0/16"));
    assertAuditLogContinues(1, "recovered");
    assertNothingWasDamaged(List.of(1));
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource(RELEASES + "inBetween")
  void soDoesARecoveredVoterOfAnyOtherRelease(StoredRelease stored) throws Exception {
    aRecoveredVoterOpensAfterACrash(stored);
  }

  private void createHosts(StoredRelease stored, int count) throws IOException {
    release = stored;
    Programs.require("tar", "xz", "ping");
    Prerequisite.TOOLS.require(Lab.canHaveClocks(), "install libfaketime");
    hosts = DockerHosts.create("stored-" + release, count);
    for (int host = 1; host <= count; host++) {
      // libfaketime names its shared memory by process ID, which each host counts separately.
      hosts
          .host(host)
          .sh(
              "mount -t tmpfs shm /dev/shm; mkdir %s; tar -xf %s -C %1$s"
                  .formatted(UNPACKED, release.data()));
    }
    Instant stopped =
        Instant.ofEpochSecond(Long.parseLong(hosts.host(1).sh("cat " + UNPACKED + "/stopped-at")));
    weft =
        ("env LD_PRELOAD=$(ls /usr/lib/*/faketime/libfaketimeMT.so.1) FAKETIME=%+d NO_FAKE_STAT=1"
                + " FAKETIME_DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0 weft")
            .formatted(Duration.between(Instant.now(), stopped.plus(DOWNTIME)).toSeconds());
  }

  /** Gives a host a stored directory, and the interfaces that 'weft down' leaves to endpoints. */
  private void install(int host, String directory) {
    hosts
        .host(host)
        .sh("cd %s; cp -a %s /var/lib/weft; sh -e h%d.sh".formatted(UNPACKED, directory, host));
  }

  private void start(List<Integer> numbers) {
    numbers.forEach(this::spawnAgent);
    numbers.forEach(this::awaitCurrentLevel);
  }

  private void spawnAgent(int host) {
    hosts.host(host).spawn("agent", weft + " agent");
  }

  private void awaitCurrentLevel(int host) {
    eventually(() ->
        assertThat(request(host, "status", "").path("featureLevel").asInt())
            .as("the feature level of h%d", host)
            .isEqualTo(FeatureLevel.SUPPORTED));
  }

  private void assertListings(List<Listing> listings, List<Integer> running) {
    assertThat(listings).isNotEmpty();
    for (Listing listing : listings) {
      String body = listing.body().isNull() ? "" : listing.body().toString();
      for (int host : listing.hosts().stream().filter(running::contains).toList()) {
        eventually(() ->
            assertThat(
                    StoredRelease.differences(
                        "h%d: %s".formatted(host, listing.route()),
                        listing.response(),
                        recordedPart(listing.route(), request(host, listing.route(), body))))
                .isEmpty());
      }
    }
  }

  private int storedGossipEpoch(String group) throws IOException {
    return release.listings(group).stream()
        .filter(each -> each.route().equals("keys"))
        .findFirst()
        .orElseThrow()
        .response()
        .at("/gossip/epoch")
        .asInt();
  }

  /** The rotation that follows the upgrade's revocations may or may not have finished. */
  private void assertGossipEpochIsKept(String group) throws IOException {
    assertThat(request(1, "keys", "").at("/gossip/epoch").asInt())
        .isGreaterThanOrEqualTo(storedGossipEpoch(group));
  }

  /** Drops the elements that the recording left out. */
  private static JsonNode recordedPart(String route, JsonNode response) {
    if (route.equals("members") && response.path("members") instanceof ArrayNode members) {
      members.removeIf(member -> !member.path("state").asString().equals("alive"));
    } else if (response.at("/entries/0/changes") instanceof ArrayNode changes) {
      changes.removeIf(change -> !change.hasNonNull("host"));
    }
    return response;
  }

  /**
   * The client on host 3 reaches host 2, where a policy admits only web servers to the database.
   */
  private void assertStoredPolicyIsEnforced() {
    String ping = "ip netns exec %s ping -c 1 -W 1 %s";
    String db = address("db");
    eventually(() -> hosts.host(1).sh(ping.formatted("web", db)));
    eventually(() -> hosts.host(3).sh(ping.formatted("client", address("canary"))));
    assertThat(hosts.host(3).succeeds(ping.formatted("client", db))).isFalse();
  }

  private String address(String endpoint) {
    return hosts.host(1).client().endpoints().endpoints().stream()
        .filter(each -> each.name().equals(endpoint))
        .findFirst()
        .orElseThrow()
        .ip();
  }

  private void assertAuditLogContinues(int number, String directory) {
    Host host = hosts.host(number);
    String stored = host.sh("cat %s/%s/audit.log".formatted(UNPACKED, directory));
    eventually(() -> {
      String log = host.sh("weft audit verify >&2; cat /var/lib/weft/audit.log");
      assertThat(log.startsWith(stored + "\n")).as("the stored entries come first").isTrue();
    });
  }

  private void assertNothingWasDamaged(List<Integer> numbers) throws IOException {
    for (int host : numbers) {
      assertThat(hosts.host(host).path("/var/lib/weft/damaged")).doesNotExist();
      assertThat(hosts.host(host).log("agent").lines())
          .noneMatch(line ->
              line.matches(".*(ERROR|damaged|diverged|lease-conflict|given-up|not-restored).*"));
    }
  }

  /** Sends a GET request, or a POST request if there is a body. */
  private JsonNode request(int number, String route, String body) {
    try {
      return hosts
          .host(number)
          .client()
          .call(
              body.isEmpty() ? "GET" : "POST",
              "/v1/" + route,
              body.isEmpty() ? null : StoredRelease.JSON.readTree(body),
              JsonNode.class);
    } catch (ApiException e) {
      throw new AssertionError("h%d: %s".formatted(number, route), e); // so that callers retry
    }
  }
}
