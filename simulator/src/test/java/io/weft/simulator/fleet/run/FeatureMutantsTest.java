package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.nftables.TableReconciler;
import io.weft.testing.Mutant;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The invariants of services, policy, DNS and routes each catch planted bugs on their own. */
@Tag("slow")
final class FeatureMutantsTest {
  private static final String OVERLAY = "io.weft.overlay.";
  private static final String POLICY = "io.weft.hostnet.policy.";

  private static Arguments bug(String scenario, String invariant, String name, Mutant.Edit edit) {
    return Arguments.of(Mutant.of(name, edit), invariant, scenario);
  }

  static Stream<Arguments> mutants() {
    return Stream.of(
        bug(
            "regressions/frame-held-for-a-stale-peer.yaml",
            "INV-POL-1",
            "a tunnel releases its held frames to a stale peer",
            new Mutant.DoesNothing(OVERLAY + "agent.tunnels.TunnelController", "withholdFirstKey")),
        bug(
            "regressions/address-reused-while-a-peer-is-down.yaml",
            "INV-POL-1",
            "a new owner's host leaves ingress to a peer whose agent is down",
            new Mutant.DoesNothing(OVERLAY + "policy.PolicyPlanner", "unconfirmed")),
        bug(
            "policy-restarts",
            "INV-POL-1",
            "a restarted agent enforces the policies of its old replica",
            new Mutant.DoesNothing(POLICY + "PreviousRun", "isAheadOf")),
        bug(
            "policy-restarts",
            "INV-POL-1",
            "an address keeps its former owner's permissions",
            new Mutant.DoesNothing("io.weft.linux.nftables.SetContents", "remove")),
        bug(
            "policy-restarts",
            "INV-POL-2",
            "a restarted agent forgets the allowed peers",
            new Mutant.DoesNothing(POLICY + "Elements", "inherit")),
        bug(
            "policy-restarts",
            "INV-POL-2",
            "no address joins a peer group",
            new Mutant.DoesNothing(OVERLAY + "policy.NetworkGroups", "updateAddress")),
        bug(
            "domain-rules",
            "INV-POL-1",
            "an allowed name opens a private address",
            new Mutant.CallAnswers(
                "io.weft.vxlan.desired.DomainPeer", "permits", "anyMatch", true)),
        bug(
            "domain-rules",
            "INV-POL-1",
            "a removed domain keeps its addresses",
            new Mutant.DoesNothing(POLICY + "EndpointGrants", "release")),
        bug(
            "domain-rules",
            "INV-POL-2",
            "a restarted agent forgets the resolved addresses",
            new Mutant.DoesNothing(POLICY + "EndpointGrants", "restore")),
        bug(
            "domain-rules",
            "INV-POL-2",
            "a rotating name fills an endpoint's grants",
            new Mutant.DoesNothing(POLICY + "EndpointGrants", "retire")),
        bug(
            "backends-fail",
            "INV-SVC-1",
            "a backend is never marked unhealthy",
            new Mutant.StoreIsLost(OVERLAY + "agent.services.CheckRun", "finished", "failures")),
        bug(
            "names-move",
            "INV-DNS-1",
            "a zone never drops a name",
            new Mutant.DoesNothing(OVERLAY + "dns.Zone", "lambda$update$0(")),
        bug(
            "regressions/unreachable-peer-forgotten-when-idle.yaml",
            "INV-SVC-1",
            "a tunnel without keys closes as idle",
            new Mutant.DoesNothing(OVERLAY + "agent.tunnels.OnDemandTunnels", "isAwaited")),
        bug(
            "regressions/route-through-a-dead-tunnel.yaml",
            "INV-RTE-1",
            "an advertiser is used although its tunnel is down",
            new Mutant.DoesNothing(OVERLAY + "agent.plan.PlanController", "measured")));
  }

  @ParameterizedTest
  @MethodSource("mutants")
  void theInvariantAloneCatchesIt(Mutant mutant, String invariant, String scenario)
      throws Exception {
    assertThat(new MutantLoader(mutant).firstFound(scenario + " " + invariant, invariant, 3))
        .isPositive();
  }

  @Test
  void aServiceThatIgnoresItsSplitIsCaught() throws Exception {
    Mutant mutant =
        Mutant.of(
            "every group has one turn",
            new Mutant.DoesNothing(OVERLAY + "service.Rotation", "lambda$turns$0("));
    theInvariantAloneCatchesIt(mutant, "INV-SVC-1", "canary-split");
  }

  @Test
  void aShareOfZeroThatStandsInIsCaught() throws Exception {
    Mutant mutant =
        Mutant.of(
            "no backend is withdrawn",
            new Mutant.DoesNothing(OVERLAY + "service.Backend", "isWithdrawn"));
    theInvariantAloneCatchesIt(mutant, "INV-SVC-1", "unlabelled-split");
  }

  @Test
  void aCanaryThatGetsTheShareOfUnlabelledReplicasIsCaught() throws Exception {
    Mutant mutant =
        Mutant.of(
            "no backend lacks the label",
            new Mutant.DoesNothing(OVERLAY + "service.Backend", "isUnlabelled"));
    theInvariantAloneCatchesIt(mutant, "INV-SVC-1", "unlabelled-split");
  }

  @ParameterizedTest
  @CsvSource({
    "INV-NET-8, records.WeftLabels, limit",
    "INV-DNS-1, registry.DnsRecordSet, of",
    "INV-RTE-1, agent.endpoints.DeclaredRouteController, subscribe"
  })
  void anOperatorsChangeWithoutEffectIsCaught(String invariant, String type, String method)
      throws Exception {
    Mutant mutant =
        Mutant.of("the change has no effect", new Mutant.DoesNothing(OVERLAY + type, method));
    theInvariantAloneCatchesIt(mutant, invariant, "mutants/operator-changes.yaml");
  }

  @ParameterizedTest
  @CsvSource({
    "Demand, selecting, selects, a host ignores the selector",
    "Issuer, decide, permits, a voter signs for any host"
  })
  void aWrongIdentityIsCaught(String type, String method, String call, String name)
      throws Exception {
    var edit = new Mutant.CallAnswers("io.weft.identity.core." + type, method, call, true);
    theInvariantAloneCatchesIt(Mutant.of(name, edit), "INV-ID-1", "mutants/identities.yaml");
  }

  @Test
  void aResyncThatRewritesAnIntactTableIsCaught() throws Exception {
    Mutant mutant =
        Mutant.of(
            "no table matches its dump",
            new Mutant.DoesNothing(TableReconciler.class.getName(), "isInstalled"));
    theInvariantAloneCatchesIt(mutant, "INV-NET-3", "route-failover");
  }
}
