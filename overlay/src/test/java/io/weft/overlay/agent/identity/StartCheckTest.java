package io.weft.overlay.agent.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.Instance;
import io.weft.overlay.agent.control.Placement;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StartCheckTest {
  private static final PeerAddress OLD = PeerAddress.parse("10.0.0.1:7940");
  private static final PeerAddress NEW = PeerAddress.parse("10.0.0.2:7940");
  private static final long GENERATION = 1_000_000;
  private static final Instance STOPPED = Instance.unused(new Placement("a", "a1", OLD));

  private static List<Sighting> sightings(String seen) {
    return seen.equals("nothing")
        ? List.of()
        : List.of(
            new Sighting(
                seen.equals("itself"),
                seen.equals("alive"),
                OLD,
                seen.equals("restarted") ? 2 * GENERATION : GENERATION,
                0));
  }

  @ParameterizedTest
  @CsvSource({
    "RUNNING, itself, 0, is running at", "RUNNING, down, 0, was not stopped",
        "RUNNING, nothing, 0, was not stopped",
    "ADOPTED, down, 0, was not stopped", "STOPPED, restarted, 0, since the copy",
        "STOPPED, alive, 12, Retry",
    "STOPPED, alive, 30, is running at", "STOPPED, nothing, 12, Retry",
        "STOPPED, nothing, 30, no peer responded",
    "STOPPED, down, 0, Retry", "STOPPED, down, 10, epoch=77"
  })
  void onlyTheLatestCleanCopyTakesOver(
      Instance.State state, String seen, long seconds, String verdict) {
    StartCheck check =
        new StartCheck(STOPPED.in(state), new Placement("b", "b1", NEW), GENERATION, true);
    assertThat(check.decide(sightings(seen), seconds * 1_000, 77)).asString().contains(verdict);
  }

  @ParameterizedTest
  @CsvSource({"nothing, epoch=77", "restarted, epoch=77", "itself, is running at"})
  void adoptionOverridesAllButARunningOriginal(String seen, String verdict) {
    Placement here = new Placement("b", "b1", NEW);
    StartCheck check = new StartCheck(STOPPED.adoptedOn(here), here, GENERATION, true);
    assertThat(check.decide(sightings(seen), 0, 77)).asString().contains(verdict);
  }

  @ParameterizedTest
  @CsvSource({"a1, true, false", "a2, false, false", "a2, true, true"})
  void theSameMachineStartsAloneAfterACrash(String boot, boolean readdressed, boolean asks) {
    Placement here = new Placement("a", boot, readdressed ? NEW : OLD);
    StartCheck check = new StartCheck(STOPPED.in(Instance.State.RUNNING), here, GENERATION, true);
    assertThat(check.needsSightings()).isEqualTo(asks);
    assertThat(check.decide(List.of(), 0, 77))
        .isEqualTo(new StartCheck.Start(Instance.unused(here).in(Instance.State.RUNNING)));
  }

  @Test
  void aCopyMadeBeforeTheFirstStartNeedsAPeer() {
    StartCheck check =
        new StartCheck(
            Instance.unused(new Placement("a", "a1", null)),
            new Placement("b", "b1", NEW),
            0,
            true);
    assertThat(check.decide(List.of(), 30_000, 77)).isInstanceOf(StartCheck.Refuse.class);
    assertThat(check.decide(List.of(new Sighting(false, false, null, 0, 0)), 0, 77))
        .isInstanceOf(StartCheck.Start.class);
  }

  @Test
  void aDirectoryWithoutARecordStartsUnlessTheHostIsElsewhere() {
    StartCheck upgraded =
        new StartCheck(Instance.UNKNOWN, new Placement("a", "a1", OLD), GENERATION, true);
    StartCheck copied =
        new StartCheck(Instance.UNKNOWN, new Placement("b", "b1", NEW), GENERATION, true);
    assertThat(upgraded.decide(sightings("alive"), 0, 77)).isInstanceOf(StartCheck.Start.class);
    assertThat(copied.decide(sightings("restarted"), 0, 77)).isInstanceOf(StartCheck.Refuse.class);
  }
}
