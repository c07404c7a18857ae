package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.LabTopology;
import io.weft.lab.Partition;
import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.node.api.view.VoterView;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Control traffic of real agents through NATs, relays and region gateways. */
@Tag("netns")
final class RelayedLinksTest {
  /** Hosts 2 and 3 have the same private address. */
  @Test
  @Tag("slow")
  void hostsBehindNatsJoinAndVoteThroughOneReachableMember() throws Exception {
    try (AcceptanceLab lab =
        AcceptanceLab.up(
            3,
            LabTopology.parse(3, List.of("2:random,double", "3:no-udp"), List.of(), List.of()))) {
      untilVia(lab, 2, 3, "host1");
      lab.untilVoters(3);
      assertThat(lab.weft(2, "peers").out()).contains("via:host1");
      String second = lab.client(2).status().node();
      assertThat(lab.weft(1, "voters", "set", "host2").code()).isZero();
      AcceptanceLab.until(
          "only host 2 votes",
          () ->
              lab.client(3).voters().voters().stream()
                  .map(VoterView::id)
                  .toList()
                  .equals(List.of(second)));
      assertThat(lab.createNetwork(3, "blue", "10.32.0.0/16").name()).isEqualTo("blue");
      assertThat(lab.eventsAbout(2, 3)).doesNotContain("member-failed");
      assertThat(lab.eventsAbout(3, 2)).doesNotContain("member-failed");
    }
  }

  @Test
  @Tag("slow")
  void linksFollowPartitionsAndRegionLabels() throws Exception {
    try (AcceptanceLab lab =
        AcceptanceLab.up(
            4,
            LabTopology.parse(
                4, List.of(), List.of("1,2:region=eu", "3,4:region=us"), List.of()))) {
      lab.untilVoters(3);
      lab.lab().partition(Partition.parse("1,3/3,2/2,4", false, 4));
      untilVia(lab, 1, 4, "host3", "host2");
      untilVia(lab, 1, 2, "host3");
      untilVia(lab, 3, 4, "host2");
      lab.createNetwork(4, "blue", "10.32.0.0/16");
      List<Attached> endpoints = new ArrayList<>();
      for (int host = 1; host <= 4; host++) {
        endpoints.add(lab.attach(host, "blue", "ep" + host));
      }
      lab.lab().heal();
      AcceptanceLab.until(
          "the links are direct",
          () -> lab.client(1).peers().peers().stream().allMatch(p -> p.tcp().equals("up")));

      for (int gateway : List.of(2, 3)) {
        assertThat(lab.weft(gateway, "labels", "--set", "region-gateway=true").code()).isZero();
      }
      untilVia(lab, 1, 4, "host2", "host3");
      lab.untilAllPing(endpoints);
      assertThat(lab.eventsAbout(1, 4)).doesNotContain("member-failed");

      // One of the regions has no quorum.
      lab.lab().partition(Partition.parse("1,2/3,4", false, 4));
      lab.untilState(1, 4, "failed");
      lab.untilState(4, 1, "failed");
      lab.untilAllPing(List.of(endpoints.get(1), lab.attach(1, "blue", "late1")));
      lab.untilAllPing(List.of(endpoints.get(2), lab.attach(4, "blue", "late4")));
      lab.lab().heal();
      lab.untilAllAlive();
      lab.untilAllPing(endpoints);
    }
  }

  private static void untilVia(AcceptanceLab lab, int from, int to, String... relays)
      throws Exception {
    String id = lab.client(to).status().node();
    AcceptanceLab.until(
        "host %d reaches host %d through %s".formatted(from, to, List.of(relays)),
        () ->
            lab.client(from).peers().peers().stream()
                .anyMatch(p -> p.id().equals(id) && p.via().equals(List.of(relays))));
  }
}
