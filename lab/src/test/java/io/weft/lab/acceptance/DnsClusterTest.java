package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.Partition;
import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.node.api.view.AttachRequest;
import io.weft.node.api.view.PolicyView;
import io.weft.node.testing.Dig;
import io.weft.testing.Programs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Names across real agents. No query here is one that an agent would forward. */
@Tag("netns")
@Tag("ci")
final class DnsClusterTest {
  private static AcceptanceLab lab;
  private static Attached one;
  private static Attached two;

  @BeforeAll
  static void start() throws Exception {
    Programs.require("dig");
    lab = AcceptanceLab.up(2);
    lab.createNetwork(1, "blue", "10.40.0.0/16");
    lab.createNetwork(1, "red", "10.41.0.0/16");
    one = attach(1, "blue", "one", "web");
    two = attach(2, "blue", "two", "web");
  }

  @AfterAll
  static void stop() throws Exception {
    if (lab != null) {
      lab.close();
    }
  }

  @BeforeEach
  void awaitBothReplicas() throws Exception {
    awaitReplicas(one, one, two);
    awaitReplicas(two, one, two);
  }

  @Test
  void namesFollowEndpointsAndStayInTheirNetwork() throws Exception {
    Attached red = attach(1, "red", "spy");
    assertThat(dig(red, "+short spy.red.weft")).isEqualTo(red.view().ip());
    assertThat(dig(red, "one.blue.weft")).contains("NXDOMAIN");
    assertThat(dig(one, "spy.red.weft")).contains("NXDOMAIN");

    Attached three = attach(1, "blue", "three", "web");
    awaitReplicas(two, one, two, three);
    assertThat(dig(two, "+short -x " + three.view().ip()))
        .isEqualTo("three.blue.\nthree.blue.weft.");
    lab.client(1).detach("three");
    awaitReplicas(two, one, two);
    until("its resolver closes", () -> dig(three, "weft.").contains("connection refused"));
  }

  @Test
  void eachSideOfAPartitionResolvesItsOwnEndpoints() throws Exception {
    lab.lab().partition(new Partition(List.of(Set.of(1), Set.of(2)), false, null));
    try {
      awaitReplicas(one, one);
      awaitReplicas(two, two);
    } finally {
      lab.lab().heal();
    }
    awaitBothReplicas();
  }

  @Test
  void namesOutliveAnAgentWhileItsDataPlaneResponds() throws Exception {
    lab.lab().kill(2);
    try {
      until(
          "host 2 is declared failed",
          () -> {
            assertBothResolve();
            return lab.client(1).members().members().stream()
                .anyMatch(m -> m.state().equals("failed"));
          });
      assertBothKeepResolving(); // during the restart grace
      assertBothKeepResolving();
      assertPartitionHidesHostTwo();
      // This denies the pings.
      lab.client(1).applyPolicy(new PolicyView("closed", "blue", new TreeMap<>(), List.of()));
      assertBothKeepResolving();
      assertPartitionHidesHostTwo();
      lab.client(1).removePolicy("closed");
    } finally {
      lab.lab().start(2);
    }
    awaitBothReplicas();
  }

  private static void assertPartitionHidesHostTwo() throws Exception {
    lab.lab().partition(new Partition(List.of(Set.of(1), Set.of(2)), false, null));
    try {
      awaitReplicas(one, one);
    } finally {
      lab.lab().heal();
    }
    awaitReplicas(one, one, two);
  }

  /** For longer than names last without a response. */
  private static void assertBothKeepResolving() throws InterruptedException {
    for (int i = 0; i < 10; i++) {
      Thread.sleep(500);
      assertBothResolve();
    }
  }

  private static void assertBothResolve() {
    assertThat(dig(one, "+short web.blue.weft").lines()).hasSize(2);
  }

  private static Attached attach(int host, String network, String name, String... aliases)
      throws IOException {
    Path netns = lab.lab().newEndpointNamespace();
    AttachRequest request =
        new AttachRequest(
            network, netns.toString(), null, name, null, null, List.of(aliases), true, null);
    return new Attached(host, lab.client(host).attach(request), netns);
  }

  private static void awaitReplicas(Attached client, Attached... replicas) throws Exception {
    List<String> expected = Stream.of(replicas).map(r -> r.view().ip()).sorted().toList();
    until(
        client.view().name() + " resolves " + expected,
        () -> dig(client, "+short web.blue.weft").lines().sorted().toList().equals(expected));
  }

  private static String dig(Attached client, String arguments) {
    return Dig.query(client.netns(), arguments);
  }
}
