package io.weft.simulator.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioResult;
import io.weft.simulator.scenario.Scenarios;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What sweeps have found in the product, each as small as it could be made. */
class RegressionsTest {
  private void holds(Scenario scenario, long seed) {
    RunResult result = FleetRun.run(scenario, seed, RunObserver.NONE);
    assertThat(result.violations()).as("seed %d", seed).isEmpty();
  }

  /**
   * A host that was installed anew has its former self's address. Its peers gave the tunnel to the
   * former self until that was known to be gone, when its id was the lower one, and let the new one
   * send on an association that was not there (INV-SEC-3).
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  @Tag("slow")
  void aHostThatWasInstalledAnewHasItsTunnelsAtOnce(int host) {
    holds(FleetRunTest.scenario(3, List.of(new FaultSpec.Wipe(20_000, List.of(host)))), 1);
  }

  /**
   * When the new host left, its address fell back to the former self, whose keys had been kept: its
   * associations were put to use a second time (INV-SEC-2).
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  @Tag("slow")
  void theKeysOfWhoLostItsAddressAreNeverUsedAgain(int host) {
    holds(
        FleetRunTest.scenario(
            4,
            List.of(
                new FaultSpec.Wipe(20_000, List.of(host)),
                new FaultSpec.Leave(45_000, List.of(host)))),
        1);
  }

  /**
   * The wall clock of the host that leads is set forward: the registry's time went with it, and
   * blocks were given to others before their quarantine was over (INV-IPAM-2).
   */
  @Test
  void aWallClockThatIsSetForwardEndsNoQuarantine() {
    Scenario scenario =
        FleetRunTest.scenario(
            3,
            List.of(
                new FaultSpec.Leave(20_000, List.of(3)),
                new FaultSpec.ClockJump(30_000, List.of(1, 2), 120_000),
                new FaultSpec.Join(33_000, List.of(3))));
    TreeMap<String, String> config = new TreeMap<>();
    config.put("registry.quarantine", "40s");
    holds(scenario.configured(config), 1);
  }

  /**
   * Whole runs, each as it was when it failed:
   *
   * <ul>
   *   <li>seed-2133: of three voters one left the cluster and one was to vote no more; the latter
   *       went first, and when the former was gone nobody had a majority (INV-MEM-5).
   *   <li>seed-2339: a leader that had stood still said for a moment that it led in the term of its
   *       successor (INV-RAFT-1).
   *   <li>seed-20063: of three voters the leader left with the word of only one other that it was
   *       out, and the third went on leading in an older term (INV-MEM-5).
   *   <li>wrong-clock-then-leads: a voter that starts with its wall clock set forward, hears others
   *       lead and then leads itself, went by its own clock (INV-IPAM-2;
   *       docs/internals/registry.md).
   *   <li>voters-restart-with-clocks-set-forward: nobody who knew the registry's time ran any more,
   *       and the next leader went by its own clock (seed 15005632, INV-IPAM-2;
   *       docs/internals/registry.md).
   *   <li>seed-300528: datagrams as large as the path takes, before they are sealed; what one host
   *       lacked was told only in such (INV-SYN-1).
   *   <li>seed-301202: all seeds of a host had moved but the last, which never had its turn; it had
   *       a link to that one all the time (INV-MEM-5).
   *   <li>seed-402641: a host that was set up anew again and again was dialled under all its former
   *       identities, under each as often as if it were the only one (INV-SYN-4).
   *   <li>seed-501975: the host that had made the next gossip key was wiped before anybody else had
   *       it; the rotation that nobody could end was given up too late (INV-SEC-3).
   *   <li>seed-601281: the judge's fault: a release that was committed forty seconds after it was
   *       written down by a leader that fell; the block rests from when it was written
   *       (INV-IPAM-2).
   *   <li>seed-900925: a voter was elected, committed its own removal that another had asked for,
   *       and could not join again when it was wanted (INV-MEM-5).
   *   <li>seed-903376: the only voter had not got the CA's key, and the one that held it might not
   *       pass it on, as it voted no more: nobody could join (INV-MEM-5).
   *   <li>seed-908252: a voter that started with its wall clock set forward heard no leader, was
   *       elected and stamped with that clock (INV-IPAM-2; docs/internals/registry.md).
   *   <li>seed-616200277860: a leader took the other voter out and went on counting it in, for it
   *       had been told of a configuration further on than its own log (INV-MEM-5).
   *   <li>seed-961981: a host that had moved met one other and gave up the address of the third,
   *       who knew it at its old one only (INV-MEM-5).
   *   <li>seed-1000651: a host that was leaving was frozen before it heard that its blocks were
   *       given back, and had their addresses when the quarantine ended (INV-IPAM-2).
   *   <li>seed-637228735995: one whose wall clock was set forward led for a moment, heard for a
   *       second and a half that another led by the right time, and led again by its own
   *       (INV-IPAM-2; docs/internals/registry.md).
   *   <li>seed-861064593032: who was declared to have left refuted that it had failed, and came
   *       back in the same life, of whose records others had forgotten how far they knew them
   *       (INV-SYN-1).
   *   <li>seed-9000219: a voter was removed by an operator, came back and was wanted again before
   *       its engine had ended, which neither voted nor joined any more (INV-MEM-5).
   *   <li>seed-13001568: a host that had been removed and came back had begun another life in the
   *       same run, started with its clock set back, and lived below what others knew (INV-MEM-3).
   *   <li>seed-30000202: a leader took a voter out, was cut off before anybody else had heard of
   *       it, and refused that voter its vote for ever after (INV-MEM-5).
   *   <li>seed-30001076: who was about to become a voter answered a candidate in its own earlier
   *       term, and no other vote was left (INV-MEM-5).
   *   <li>seed-404841547296: a voter that had slept led with the vote of one that had been taken
   *       out, had forgotten its log and was joining again (INV-RAFT-1).
   *   <li>seed-72000734: a rule that took back a voter too early (it never landed): one that had
   *       just come back left the voters (INV-MEM-5).
   *   <li>seed-90000007: who relayed the beginning of a new life's records told it as all of it,
   *       and endpoints were out of reach for a moment after an agent had started again
   *       (INV-NET-4).
   *   <li>seed-92000871: the same, and the rest came only after ten seconds, over ways that lost
   *       most (INV-NET-4).
   *   <li>seed-93001667: the answers to an offer of tunnel keys were lost with a link, and the
   *       offer went on being repeated and counted as old (INV-NET-1).
   *   <li>seed-394: a leader left a joiner alone for half a minute as often as it began anew, since
   *       its engine had been away for some seconds (INV-MEM-5).
   *   <li>seed-630982457232: a voter gave its vote to one that was not in its configuration, and
   *       its engine threw when a second candidate asked in that term.
   *   <li>seed-210000357: an agent that started took away the keys to an address whose former host
   *       had left, before it had heard of the one that is there now (INV-NET-4).
   *   <li>seed-210002227: keys were agreed for the address of a peer's last life, and dropped when
   *       its new record came (INV-NET-4).
   *   <li>seed-210007362: the simulator's fault: a join that was skipped made the judge wait for a
   *       host that then crashed for good (INV-MEM-5).
   *   <li>seed-270002246: an agent started from a copy of the registry in which a host was still
   *       removed that had just come back, and took the ways to it away (INV-NET-4).
   *   <li>restart-beside-a-silent-host: found by the chaos suite: an agent that had started took
   *       the way to a host whose agent was down away after 45 s (INV-NET-4). And the judge's
   *       fault: it did not know that this way now stays (seed 343387414584, INV-NET-2).
   *   <li>removed-and-wanted-again: found by the chaos suite: a voter that was removed while it was
   *       frozen was wanted again before it had looked; it took itself for a voter for ever after,
   *       and the others had two (INV-MEM-5).
   *   <li>restart-alone: the same where all other agents are down (INV-NET-4).
   *   <li>restart-beyond-a-nat: a host behind a NAT fell back to raw ESP when its public peer
   *       restarted, and that peer forgot a reinstalled host's alias (INV-NET-4).
   *   <li>seed-1053, seed-1098: a restarted host behind a NAT sent raw ESP until its peer detoured
   *       (INV-NET-4).
   *   <li>seed-1075: two restarts of a host behind a NAT added up to a switch of encapsulation
   *       (INV-NET-4).
   *   <li>late-beyond-all-bounds: what the chaos matrix met on a starved machine: two voters with
   *       damaged logs, and all too late for any join. It must end with the lateness
   *       (docs/internals/chaos.md).
   *   <li>disk-lost-in-a-long-partition: a voter that was cut off for longer than the patience with
   *       it was dropped where nobody could take its place, and one disk alone held the registry
   *       (INV-MEM-5).
   *   <li>lagging-voter-leads: one that catches up took the time of an old entry for the present
   *       (INV-IPAM-2; docs/internals/registry.md).
   * </ul>
   */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "seed-2133",
        "seed-2339",
        "seed-20063",
        "seed-300528",
        "seed-301202",
        "seed-402641",
        "seed-501975",
        "seed-601281",
        "seed-900925",
        "seed-903376",
        "seed-908252",
        "seed-616200277860",
        "seed-961981",
        "seed-1000651",
        "seed-637228735995",
        "seed-861064593032",
        "seed-9000219",
        "seed-13001568",
        "seed-30000202",
        "seed-30001076",
        "seed-404841547296",
        "seed-72000734",
        "seed-90000007",
        "seed-92000871",
        "seed-93001667",
        "seed-394",
        "seed-270002246",
        "seed-210007362",
        "seed-210002227",
        "seed-210000357",
        "seed-630982457232",
        "restart-beside-a-silent-host",
        "restart-alone",
        "restart-beyond-a-nat",
        "seed-1053",
        "seed-1075",
        "seed-1098",
        "late-beyond-all-bounds",
        "removed-and-wanted-again",
        "disk-lost-in-a-long-partition",
        "wrong-clock-then-leads",
        "voters-restart-with-clocks-set-forward",
        "lagging-voter-leads"
      })
  @Tag("slow")
  void whatFailedOnceHolds(String name) throws Exception {
    String file = name + ".yaml";
    try (InputStream text = RegressionsTest.class.getResourceAsStream(file)) {
      assertThat(text).as(file).isNotNull();
      ScenarioResult parsed =
          Scenarios.parse(file, new String(text.readAllBytes(), StandardCharsets.UTF_8));
      Scenario scenario = ((ScenarioResult.Valid) parsed).scenario();
      holds(scenario, scenario.seed());
    }
  }
}
