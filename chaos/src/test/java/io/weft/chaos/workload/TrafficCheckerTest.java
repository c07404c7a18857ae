package io.weft.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.checker.traffic.CaptureChecker;
import io.weft.simulator.checker.traffic.FlowResult;
import io.weft.simulator.checker.traffic.TrafficChecker;
import io.weft.simulator.checker.traffic.TrafficResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A talks to b for 90 s; all is ready at 2, a fault holds from 20 to 30, all is steady at 80. */
class TrafficCheckerTest {
  private static final int SLOTS = 180;
  private static final String OF_B = "{'hosts':['b']}";

  private final Script script = new Script();
  private final List<Long> arrived = new ArrayList<>(Collections.nCopies(SLOTS, 10L));
  private final List<Long> streamed = new ArrayList<>(arrived);
  private final List<FlowResult.Break> breaks = new ArrayList<>();
  private long duplicates;
  private long wrong;
  private long readyNanos = 2 * Script.SECOND;
  private @Nullable Long steadyNanos = 80 * Script.SECOND;
  private TrafficResult.@Nullable Capture capture;

  private String under(String f, String value) {
    script.strike(20, f, value);
    script.lift(30, "over", value);
    return verdict();
  }

  private String verdict() {
    FlowResult talk =
        new FlowResult(
            "a",
            "b",
            0,
            Collections.nCopies(SLOTS, 10L),
            arrived,
            streamed,
            duplicates,
            wrong,
            breaks);
    script.told(
        90,
        TrafficResult.F,
        new TrafficResult(readyNanos, steadyNanos, List.of(talk), capture).toJson());
    return script.checkedBy(new TrafficChecker());
  }

  @ParameterizedTest
  @CsvSource({"3, true, VALID", "25, false, VALID", "25, true, INVALID; INV-NET-6"})
  void aPartitionThatLeavesARouteMustBeRoutedAround(
      int outageSeconds, boolean routable, String verdict) {
    Collections.fill(arrived.subList(40, 40 + 2 * outageSeconds), 0L);
    assertThat(
            under(
                "partition",
                "{'groups':[['a','c'],['c','b']]" + (routable ? ",'routable':true}" : "}")))
        .startsWith(verdict);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          1  | none           | {}                           | VALID
          25 | none           | {}                           | INVALID; INV-NET-1 a to b: 1 datagrams were lost
          25 | rotate-tunnels | {'hosts':['b']}              | INVALID; INV-SEC-3
          10 | crash          | {'hosts':['b']}              | INVALID
          19 | crash          | {'hosts':['b']}              | VALID
          35 | crash          | {'hosts':['a']}              | VALID
          81 | crash          | {'hosts':['b']}              | INVALID
          25 | crash          | {'hosts':['c']}              | INVALID
          25 | partition      | {'groups':[['a'],['b','c']]} | VALID
          25 | partition      | {'groups':[['a','b'],['c']]} | INVALID
          25 | kill-one       | {'hosts':['b']}              | INVALID
          25 | starve-all     | {'hosts':['b']}              | INVALID
          25 | partition-tcp  | {'groups':[['a'],['b','c']]} | INVALID
          25 | reorder        | {'hosts':['b']}              | INVALID
          25 | bitrot         | {'hosts':['b']}              | INVALID
          25 | upgrade        | {'hosts':['b']}              | VALID
          25 | unheard-of     | {}                           | VALID
          """)
  void oneLostDatagramNeedsAFaultBetweenThoseTwoAtThatTime(
      int at, String f, String value, String verdict) {
    arrived.set(2 * at, 9L);
    assertThat(under(f, value)).startsWith(verdict);
  }

  @ParameterizedTest
  @CsvSource({"mtu-narrow, 9, VALID", "mtu-narrow, 0, INVALID", "crash, 0, VALID"})
  void aNarrowWayIsNotShut(String f, long ofTen, String verdict) {
    Collections.fill(arrived.subList(50, 60), ofTen);
    assertThat(under(f, OF_B)).startsWith(verdict);
  }

  @ParameterizedTest
  @CsvSource({"55, VALID", "65, INVALID"})
  void aLaterFaultExtendsAnExemptionOnlyIfItInterruptsTheRecovery(int at, String verdict) {
    script.strike(20, "crash", OF_B);
    script.lift(30, "over", OF_B);
    script.strike(at, "crash", "{'hosts':['c']}");
    script.lift(75, "over", "{'hosts':['c']}");
    arrived.set(2 * 70, 9L);
    assertThat(verdict()).startsWith(verdict);
  }

  @ParameterizedTest
  @CsvSource({"29, VALID", "32, INVALID"})
  void theFirstDatagramsMustArriveWithinTheBound(int at, String verdict) {
    readyNanos = at * Script.SECOND;
    Collections.fill(arrived.subList(0, 2 * at), 0L);
    assertThat(verdict()).startsWith(verdict);
  }

  @Test
  void noFaultExplainsADuplicateOrOtherBytes() {
    duplicates = 1;
    wrong = 1;
    assertThat(under("crash", OF_B))
        .contains("INV-SEC-2 a to b", "INV-NET-1 a to b: corrupted data");
  }

  @ParameterizedTest
  @CsvSource({"crash, VALID", "rotate-tunnels, INVALID", "upgrade, INVALID"})
  void aBrokenStreamNeedsAFault(String f, String verdict) {
    breaks.add(new FlowResult.Break(20 * Script.SECOND, 35 * Script.SECOND, "reset"));
    assertThat(under(f, OF_B)).startsWith(verdict);
  }

  @ParameterizedTest
  @CsvSource({"59, 59, VALID", "61, 31, INVALID", "31, 61, INVALID", "90, 90, INVALID"})
  void datagramsAndStreamPassAgainWithinTheBound(int datagramsAt, int streamAt, String verdict) {
    Collections.fill(arrived.subList(40, 2 * datagramsAt), 0L);
    Collections.fill(streamed.subList(40, 2 * streamAt), 0L);
    assertThat(under("crash", OF_B)).startsWith(verdict);
  }

  @ParameterizedTest
  @CsvSource({"59, VALID", "62, INVALID; INV-NET-1 a to b: not reached within 30 s"})
  void aWayThatOpensAfterTheHealAndShutsAgainHasNotHealed(int opensAt, String verdict) {
    Collections.fill(arrived.subList(2 * 32, 2 * opensAt), 0L);
    assertThat(under("crash", OF_B)).startsWith(verdict);
  }

  @ParameterizedTest
  @CsvSource({"29, false, VALID", "32, false, INVALID", "32, true, VALID", "61, true, INVALID"})
  void aFaultExplainsNoStreamThatCarriedAfterTheHeal(int last, boolean parting, String verdict) {
    breaks.add(new FlowResult.Break(last * Script.SECOND, (last + 15) * Script.SECOND, "reset"));
    assertThat(under("crash", parting ? "{'hosts':['b'],'parting':['id']}" : OF_B))
        .startsWith(verdict);
  }

  @ParameterizedTest
  @CsvSource({"1, none, VALID", "16, none, INVALID", "16, crash, VALID"})
  void aStreamCountsIfItBreaksOnceAllIsReady(int at, String f, String verdict) {
    breaks.add(new FlowResult.Break(Script.SECOND / 2, at * Script.SECOND, "reset"));
    assertThat(under(f, OF_B)).startsWith(verdict);
  }

  @Test
  void aRoundThatWasCutShortAndNotListenedToIsNoPass() {
    steadyNanos = null;
    assertThat(under("crash", OF_B)).startsWith("UNKNOWN");
    assertThat(script.checkedBy(new CaptureChecker())).startsWith("UNKNOWN");
  }

  @Test
  void aControlThatWasMissedHidesNoOtherPacket() {
    capture =
        new TrafficResult.Capture(
            2000, 3, 3, 0, 9L, new TreeMap<>(Map.of("gossip", 2L, "esp", 1L)));
    assertThat(under("none", "{}")).isEqualTo("VALID");
    assertThat(script.checkedBy(new CaptureChecker()))
        .startsWith("INVALID; INV-SEC-1 1 packets")
        .contains("{esp=1, gossip=2}");
  }

  @ParameterizedTest
  @CsvSource({
    "2000, 3, 3, 0, VALID",
    "2000, 4, 3, 0, INVALID; INV-SEC-1 1 packets",
    "2000, 3, 3, 2, INVALID; INV-SEC-1 2 packets",
    "2000, 2, 3, 0, UNKNOWN",
    "2000, 0, 0, 0, UNKNOWN",
    "100, 3, 3, 0, UNKNOWN"
  })
  void aCaptureCountsIfItHeardTheTunnelsAndFoundItsControls(
      long heard, long marked, long controls, long vxlan, String verdict) {
    capture = new TrafficResult.Capture(heard, marked, controls, vxlan, 0L, null);
    assertThat(under("none", "{}")).isEqualTo("VALID");
    assertThat(script.checkedBy(new CaptureChecker())).startsWith(verdict);
  }

  @ParameterizedTest
  @CsvSource({"0, VALID", "1, INVALID"})
  void totalsOfAnOlderRunAreStillChecked(int bad, String verdict) {
    script.told(
        9,
        TrafficResult.F,
        Script.json("{'talks':[{'answered':5,'wrong':%d}],'inClear':%d}".formatted(bad, bad)));
    assertThat(script.checkedBy(new TrafficChecker())).startsWith(verdict);
    assertThat(script.checkedBy(new CaptureChecker())).startsWith(verdict);
  }
}
