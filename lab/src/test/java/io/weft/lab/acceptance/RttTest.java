package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.WeftProcess.Outcome;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Round trips by the command line, among running agents. */
@Tag("netns")
@Tag("ci")
@SharedLab.Use
final class RttTest {
  private static final int HOSTS = SharedLab.HOSTS;
  private static AcceptanceLab lab;

  @BeforeAll
  static void build(AcceptanceLab shared) throws Exception {
    lab = shared;
    lab.untilAllAlive();
  }

  @Test
  void anyHostTellsTheRoundTripBetweenAnyTwo() throws Exception {
    for (int host = 1; host <= HOSTS; host++) {
      int asked = host;
      int other = 1 + host % HOSTS;
      int third = 1 + other % HOSTS;
      AcceptanceLab.until(
          "host " + host + " can tell",
          () -> lab.client(asked).rtt("host" + other, "host" + third).rttMillis() > 0);
      Outcome estimated = lab.weft(host, "rtt", "host" + other, "host" + third, "-o", "json");
      assertThat(estimated.code()).as(estimated.err()).isZero();
      JsonNode answer = new ObjectMapper().readTree(estimated.out());
      assertThat(answer.path("from").asString()).isEqualTo("host" + other);
      assertThat(answer.path("to").asString()).isEqualTo("host" + third);
      assertThat(answer.path("rttMillis").asDouble()).isBetween(0.01, 60_000.0);
      assertThat(answer.path("measured").asBoolean()).isFalse();

      Outcome measured = lab.weft(host, "rtt", "host" + other);
      assertThat(measured.code()).as(measured.err()).isZero();
      assertThat(measured.out())
          .matches("host" + other + " - host" + host + ": [0-9.]+ ms, measured\n");
      assertThat(lab.client(host).members().members())
          .filteredOn(member -> member.name().equals("host" + other))
          .allSatisfy(member -> assertThat(member.rttMillis()).isPositive());
    }
  }

  @Test
  void unknownOrAmbiguousHostIsReportedInOneLine() throws Exception {
    Outcome nobody = lab.weft(1, "rtt", "nobody");
    assertThat(nobody.code()).isEqualTo(1);
    assertThat(nobody.errorLines())
        .containsExactly(
            "weft: no member is named 'nobody'; 'weft members' lists them with their ids");
    Outcome itself = lab.weft(1, "rtt", "host1");
    assertThat(itself.code()).isEqualTo(2);
    assertThat(itself.errorLines())
        .containsExactly("weft: host1 is the local host: specify another member");
    Outcome twice = lab.weft(1, "rtt", "host2", "host2");
    assertThat(twice.code()).isEqualTo(2);
    assertThat(twice.errorLines())
        .containsExactly("weft: both are host2: specify two different members");
  }
}
