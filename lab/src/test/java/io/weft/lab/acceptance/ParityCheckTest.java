package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.ParityDifference.difference;
import static io.weft.lab.acceptance.ParityDifference.shows;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.ParityDifference.Evidence;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The parity suite's rules, and the consistency of its tables. */
final class ParityCheckTest {
  private static final ParityProbe MTU = new ParityProbe("mtu", ".*00.*|", "", true);
  private static final ParitySetUp PLAIN = new ParitySetUp("plain", "", "", Map.of());

  @Test
  void aProbeMustWorkOnTheBridge() {
    assertThat(ParityCheck.reference(PLAIN, MTU, "1500")).isEmpty();
    for (String broken : List.of("", "no response", "1500; (exit 1)")) {
      assertThat(ParityCheck.reference(PLAIN, MTU, broken)).as(broken).isPresent();
    }
  }

  @Test
  void anUnlistedDifferenceIsAFaultExceptInARelease() {
    assertThat(check(PLAIN).newNetwork(MTU, "1500")).isEmpty();
    assertThat(check(PLAIN).newNetwork(MTU, "1400")).isPresent();
    assertThat(check(PLAIN).release(MTU, "1400", "0.5.0")).isEmpty();
  }

  @Test
  void anEntryAcceptsOnlyItsValueAndFailsOnceItIsStale() {
    ParityCheck check = check(PLAIN, shows("mtu", "1400"));
    assertThat(check.newNetwork(MTU, "1400")).isEmpty();
    assertThat(check.newNetwork(MTU, "1300")).isPresent();
    assertThat(check.newNetwork(MTU, "1500").orElseThrow()).contains("remove it");
  }

  @Test
  void anEntryNamesExactlyTheReleasesThatAgreedWithTheBridge() {
    ParityCheck check = check(PLAIN, shows("mtu", "1400", "0.5.0"));
    assertThat(check.release(MTU, "1500", "0.5.0")).isEmpty();
    assertThat(check.release(MTU, "1400", "0.5.0")).isPresent();
    assertThat(check.release(MTU, "1400", "0.4.0")).isEmpty();
    assertThat(check.release(MTU, "1500", "0.4.0").orElseThrow()).contains("regression");
  }

  @Test
  void noEntryExcusesIgnoringASetUp() {
    ParitySetUp jumbo = new ParitySetUp("jumbo", "", "", Map.of("mtu", "1500"));
    assertThat(check(jumbo, shows("mtu", "1400")).newNetwork(MTU, "1400")).isPresent();
  }

  @Test
  void aKeptNetworkStaysAsItWasOrBecomesLikeABridge() {
    assertThat(check(PLAIN).keptNetwork(MTU, "1400", "1400")).isEmpty();
    assertThat(check(PLAIN).keptNetwork(MTU, "1500", "1400")).isEmpty();
    assertThat(check(PLAIN).keptNetwork(MTU, "1400", "1500")).isPresent();
    assertThat(check(PLAIN, shows("mtu", "1400")).keptNetwork(MTU, "1400", "1300")).isEmpty();
  }

  @Test
  void theTablesNameOnlyProbesThatExist() {
    List<String> probes = ParityProbe.ALL.stream().map(ParityProbe::name).toList();
    assertThat(probes).doesNotHaveDuplicates();
    for (ParitySetUp setUp : ParitySetUp.ALL) {
      assertThat(setUp.onBridge().keySet()).isSubsetOf(probes);
    }
    for (ParityDifference difference : ParityDifference.ALL) {
      assertThat(difference.evidence())
          .extracting(evidence -> evidence.probe().replaceFirst("@.*", ""))
          .isNotEmpty()
          .isSubsetOf(probes);
    }
  }

  private static ParityCheck check(ParitySetUp setUp, Evidence... evidence) {
    return new ParityCheck(setUp, List.of(difference("", "", evidence)), Map.of("mtu", "1500"));
  }
}
