package io.weft.overlay.agent.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.overlay.registry.cluster.ClusterCommands;
import io.weft.overlay.registry.hosts.HostCommands;
import io.weft.overlay.registry.hosts.TokenCommands;
import io.weft.overlay.registry.keys.CaCommands;
import io.weft.overlay.registry.keys.KeyCommands;
import io.weft.overlay.registry.leases.LeaseCommands;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.voters.VoterCommands;
import io.weft.security.identity.NodeId;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Who may ask a voter for what (INV-SEC-4): a member gone bad asks for its own affairs only. */
class PermissionTest {
  private static final NodeId VOTER = host(1);
  private static final NodeId CLIENT = host(2);
  private static final NodeId LEFT = host(3);
  private static final NodeId STRANGER = host(4);
  private static final Blob BLOB = Blob.of(new byte[] {7});

  private final RegistryState state = new RegistryState();
  private long index;

  private static NodeId host(int number) {
    byte[] bytes = new byte[NodeId.BYTES];
    bytes[0] = (byte) number;
    return NodeId.ofBytes(bytes);
  }

  private byte[] encoded(RegistryCommand command) {
    byte[] key = ByteBuffer.allocate(RegistryLimits.IDEMPOTENCY_KEY_BYTES).putLong(++index).array();
    return RegistryCodec.encode(key, command);
  }

  private void apply(RegistryCommand command) {
    byte[] bytes = encoded(command);
    byte[] _ = state.apply(index, 1_000, bytes);
  }

  @BeforeEach
  void cluster() {
    apply(new ClusterCommands.CreateGenesis("blue", BLOB, VOTER, "one", BLOB, 10_000));
    apply(new HostCommands.RegisterHost(CLIENT, "two"));
    apply(new HostCommands.RegisterHost(LEFT, "three"));
    apply(new HostCommands.ReleaseHost(LEFT));
    assertThat(state.wantedVoters()).containsExactly(VOTER);
  }

  private List<NodeId> whoMay(RegistryCommand command) {
    byte[] bytes = encoded(command);
    return List.of(VOTER, CLIENT, LEFT, STRANGER).stream()
        .filter(who -> Permission.refusal(state, who, bytes) == null)
        .toList();
  }

  private static RegistryCommand lease(NodeId holder) {
    return new LeaseCommands.LeaseBlock("blue", holder, List.of(), false);
  }

  @Test
  void aHostsOwnAffairsAreForItselfAlone() {
    assertThat(whoMay(new HostCommands.RegisterHost(CLIENT, "x"))).containsExactly(CLIENT);
    assertThat(whoMay(new HostCommands.RegisterHost(STRANGER, "x")))
        .as("only by a token")
        .isEmpty();
    assertThat(whoMay(new HostCommands.ReleaseHost(CLIENT))).containsExactly(CLIENT);
    assertThat(whoMay(new CaCommands.FollowCa(1, CLIENT, true))).containsExactly(CLIENT);
    assertThat(whoMay(lease(CLIENT))).containsExactly(CLIENT);
    assertThat(whoMay(lease(LEFT))).as("a host that has left leases nothing").isEmpty();
    assertThat(whoMay(lease(STRANGER))).isEmpty();
  }

  @Test
  void anyActiveHostMaySubmitOperatorCommands() {
    assertThat(whoMay(NetworkCommands.CreateNetwork.named("red"))).containsExactly(VOTER, CLIENT);
    assertThat(whoMay(new NetworkCommands.RemoveNetwork("red"))).containsExactly(VOTER, CLIENT);
    assertThat(whoMay(new TokenCommands.CreateToken("t", BLOB, 5_000, 1)))
        .containsExactly(VOTER, CLIENT);
    assertThat(whoMay(new PolicyCommands.RemovePolicy("db"))).containsExactly(VOTER, CLIENT);
    assertThat(whoMay(new TokenCommands.RevokeToken("t"))).containsExactly(VOTER, CLIENT);
    assertThat(whoMay(new KeyCommands.InstallGossipKey(2, BLOB))).containsExactly(VOTER, CLIENT);
  }

  @Test
  void onlyVotersMayAdmitRevokeOrChangeVoters() {
    for (RegistryCommand command :
        List.of(
            new TokenCommands.UseToken("t", BLOB, STRANGER, "x"),
            new VoterCommands.SetWantedVoters(List.of(CLIENT)),
            new VoterCommands.SetVoterPolicy(VoterPolicy.AUTOMATIC),
            new CaCommands.StoreWrappedCaKey(CLIENT, BLOB, 0),
            new HostCommands.FenceHost(CLIENT),
            new CaCommands.RotateCa(1, BLOB, BLOB, new TreeMap<>()),
            new KeyCommands.UseGossipKey(2),
            new KeyCommands.RemoveGossipKey(1),
            new HostCommands.RevokeHost(CLIENT))) {
      assertThat(whoMay(command)).as(command.toString()).containsExactly(VOTER);
    }
  }

  @Test
  void onlyAVoterAtLevel3EndsTheHoldOnBlocks() {
    RegistryCommand release = new ClusterCommands.HoldBlocks(1, false);
    assertThat(whoMay(release)).isEmpty();
    apply(ClusterCommands.RaiseFeatureLevel.to(3, state));
    assertThat(whoMay(release)).containsExactly(VOTER);
  }

  /** A former voter may be the only host that holds the CA key. */
  @Test
  void formerVoterWithTheCaKeyMayAdmitHostsAndShareTheKey() {
    apply(new VoterCommands.SetWantedVoters(List.of(CLIENT)));
    assertThat(whoMay(new CaCommands.StoreWrappedCaKey(CLIENT, BLOB, 0)))
        .containsExactly(VOTER, CLIENT);
    assertThat(whoMay(new TokenCommands.UseToken("t", BLOB, STRANGER, "x")))
        .containsExactly(VOTER, CLIENT);
    assertThat(whoMay(new HostCommands.FenceHost(VOTER))).containsExactly(CLIENT);
    apply(new CaCommands.StoreWrappedCaKey(CLIENT, BLOB, 0));
    assertThat(whoMay(new TokenCommands.UseToken("t", BLOB, STRANGER, "x")))
        .containsExactly(CLIENT);
  }

  @Test
  void aWorkerCannotPadTheLog() {
    apply(ClusterCommands.RaiseFeatureLevel.to(3, state));
    apply(new HostCommands.SetGrant(CLIENT, Grant.WORKER));
    IpPrefix block = IpPrefix.parseSubnet("fd00::/80");
    assertThat(
            whoMay(
                new LeaseCommands.ReclaimBlocks(
                    CLIENT,
                    "f".repeat(64),
                    Collections.nCopies(RegistryLimits.MAX_RECLAIMED, block),
                    Long.MAX_VALUE)))
        .containsExactly(CLIENT);
    assertThat(
            whoMay(
                new LeaseCommands.LeaseBlock(
                    "blue", CLIENT, Collections.nCopies(100, block), false)))
        .isEmpty();
  }

  @Test
  void nobodyFoundsTheClusterAgain() {
    assertThat(whoMay(new ClusterCommands.CreateGenesis("red", BLOB, CLIENT, "two", BLOB, 10_000)))
        .isEmpty();
  }

  @Test
  void malformedOrOversizedCommandIsAlwaysRejected() {
    assertThat(Permission.refusal(state, VOTER, new byte[] {1, 2, 3})).contains("malformed");
    byte[] endless = new byte[RegistryLimits.MAX_COMMAND_BYTES + 1];
    Arrays.fill(endless, (byte) 1);
    assertThat(Permission.refusal(state, VOTER, endless)).contains("exceeds");
  }
}
