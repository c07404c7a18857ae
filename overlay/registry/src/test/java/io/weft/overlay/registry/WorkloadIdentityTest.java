package io.weft.overlay.registry;

import static io.weft.overlay.registry.Commands.host;
import static io.weft.overlay.registry.WorkloadIdentity.ADMINS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.weft.overlay.registry.batch.Batch;
import io.weft.overlay.registry.cluster.ClusterCommands.RaiseFeatureLevel;
import io.weft.overlay.registry.hosts.HostCommands.RegisterHost;
import io.weft.overlay.registry.hosts.HostCommands.ReleaseHost;
import io.weft.overlay.registry.hosts.HostCommands.RevokeHost;
import io.weft.overlay.registry.hosts.HostCommands.SetGrant;
import io.weft.overlay.registry.identities.IdentityCommands;
import io.weft.overlay.registry.identities.IdentityCommands.PutIdentity;
import io.weft.overlay.registry.identities.IdentityCommands.RemoveIdentity;
import io.weft.overlay.registry.keys.CaCommands;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.networks.NetworkCommands.RemoveNetwork;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class WorkloadIdentityTest {
  private static final LabelSelector DB = new LabelSelector(new TreeMap<>(Map.of("app", "db")));

  private final Commands log = cluster(6);

  private static Commands cluster(int level) {
    Commands commands = Commands.cluster(3);
    commands.done(RaiseFeatureLevel.to(level, commands.state));
    commands.done(CreateNetwork.named("blue"));
    return commands;
  }

  private static PutIdentity put(String name, String... hosts) {
    return new PutIdentity(new WorkloadIdentity(name, "blue", DB, List.of(hosts), 60_000, null));
  }

  private WorkloadIdentity stored() {
    return Objects.requireNonNull(log.state.identities().get("db"));
  }

  /** The numbers of the hosts that may hold the identity "db". */
  private List<Integer> holders() {
    return IntStream.range(1, 10)
        .filter(n -> stored().permits(log.state, host(n)))
        .boxed()
        .toList();
  }

  @Test
  void anUnknownOrAmbiguousHostIsRefused() {
    assertThat(log.refused(put("db", "host9")).message()).contains("there is no host 'host9'");
    assertThat(log.refused(put("db", host(2).hex().substring(0, 11))).message())
        .contains("no host");
    log.done(new RegisterHost(host(4), "host2"));
    assertThat(log.refused(put("db", "host2")).message()).contains("several hosts");
    assertThat(log.state.identities()).isEmpty();

    log.done(put("db", host(4).hex().substring(0, 12)));
    assertThat(holders()).containsExactly(4);
  }

  @Test
  void aNamesakeNeitherTakesNorBlocksAName() {
    log.done(put("db", "host2"));
    log.done(new RegisterHost(host(4), "host2"));
    assertThat(holders()).containsExactly(2);
    log.done(put("db", "host2", "host3"));
    assertThat(holders()).containsExactly(2, 3);
  }

  @Test
  void aSuccessorGetsNothingUntilTheIdentityIsDeclaredAgain() {
    log.done(put("db", "host2", "host3"));
    log.done(new ReleaseHost(host(2)));
    log.done(new RegisterHost(host(4), "host2"));
    assertThat(holders()).containsExactly(3);
    assertThat(stored().declared(log.state).hosts()).containsExactly("host3");
    log.done(put("db", "host2", "host3"));
    assertThat(holders()).containsExactly(3, 4);
  }

  @Test
  void aNameNeverStandsInForAnId() {
    String id = host(2).hex().substring(0, 12);
    log.done(put("db", id));
    log.done(new ReleaseHost(host(2)));
    log.done(new RegisterHost(host(4), id));
    assertThat(log.refused(put("db", id)).message()).contains("there is no host");
    assertThat(holders()).isEmpty();
  }

  @Test
  void aCommandCannotChooseItsPins() {
    var pins = new TreeMap<>(Map.of("host2", host(3)));
    log.done(new PutIdentity(put("db", "host2").identity().withPins(pins)));
    assertThat(holders()).containsExactly(2);
  }

  @Test
  void theAdminRoleCoversNoWorkerAndNoRevokedHost() {
    log.join(4, Grant.WORKER);
    log.done(put("db", ADMINS));
    assertThat(holders()).containsExactly(1, 2, 3);
    log.done(new SetGrant(host(2), Grant.WORKER));
    log.done(new RevokeHost(host(3)));
    assertThat(holders()).containsExactly(1);
    log.done(put("db", ADMINS, "host4"));
    assertThat(holders()).containsExactly(1, 4);
  }

  @Test
  void aWorkersScopeMustIncludeTheNetwork() {
    log.join(4, Grant.WORKER);
    log.done(put("db", "host4"));
    var red = new Scope(List.of("red"), Map.of(), List.of(), List.of());
    log.done(new SetGrant(host(4), Grant.worker(red)));
    assertThat(holders()).isEmpty();
    assertThat(log.refused(put("web", "host4")).message()).contains("excludes network blue");
  }

  @Test
  void aSnapshotKeepsEveryFieldAndThePins() throws Exception {
    var files = WorkloadIdentity.FileOwner.parse("999:70");
    var identity = new WorkloadIdentity("db", "blue", DB, List.of("host2", ADMINS), 10_000, files);
    log.done(new Batch("ci", List.of(new PutIdentity(identity))));
    byte[] snapshot = log.state.snapshot();
    log.state = RegistryState.restore(snapshot);
    assertThat(stored()).isEqualTo(identity.withPins(new TreeMap<>(Map.of("host2", host(2)))));
    assertThat(log.state.owners()).containsEntry(identity.id(), "ci");
    assertThat(log.state.snapshot()).isEqualTo(snapshot);
  }

  @Test
  void watchersLearnOfEachChangeOnce() {
    log.done(put("db", "host2"));
    assertThat(log.state.changes()).containsExactly(new RegistryChange.IdentityIs(stored()));
    assertThat(RegistryChange.all(log.state)).contains(new RegistryChange.IdentityIs(stored()));
    log.done(put("db", "host2"));
    assertThat(log.state.changes()).isEmpty();
    log.done(new RemoveIdentity("db"));
    assertThat(log.state.changes()).containsExactly(new RegistryChange.IdentityGone("db"));
    assertThat(log.refused(new RemoveIdentity("db")).code()).isEqualTo(RefusalCode.UNKNOWN);
  }

  @Test
  void aRefusedBatchLeavesNoIdentity() {
    log.refused(new Batch("ci", List.of(put("db", "host2"), put("web", "host9"))));
    assertThat(log.state.identities()).isEmpty();
    assertThat(log.state.changes()).isEmpty();
  }

  @Test
  void ofTwoCreationsOnlyTheFirstTakesEffect() {
    log.done(new PutIdentity(put("db", "host2").identity(), false));
    assertThat(log.refused(new PutIdentity(put("db", "host3").identity(), false)).code())
        .isEqualTo(RefusalCode.EXISTS);
    assertThat(holders()).containsExactly(2);
  }

  @Test
  void aFirstIdentityDropsOldRootsUnlessItsBatchIsRefused() {
    Blob ca = log.state.caCertificate().orElseThrow();
    var root = new WorkloadRoot(Commands.HASH, Blob.sha256(ca.toByteArray()), 0);
    log.done(new IdentityCommands.PublishRoot(root));
    log.done(
        new CaCommands.RotateCa(
            1, Commands.HASH, Commands.HASH, new TreeMap<>(Map.of(host(1), Commands.HASH))));
    log.refused(new Batch("ci", List.of(put("db", "host2"), put("web", "host9"))));
    assertThat(log.state.workloadRoots()).containsExactly(root);
    log.done(put("db", "host2"));
    assertThat(log.state.workloadRoots()).isEmpty();
  }

  @Test
  void identitiesAreRemovedWithTheirNetwork() {
    log.done(CreateNetwork.named("red"));
    log.done(
        new PutIdentity(new WorkloadIdentity("web", "red", DB, List.of(ADMINS), 60_000, null)));
    log.done(new Batch("ci", List.of(put("db", ADMINS))));
    log.done(new RemoveNetwork("blue"));
    assertThat(log.state.identities()).containsOnlyKeys("web");
    assertThat(log.state.owners()).isEmpty();
    assertThat(log.refused(put("db", ADMINS)).message()).contains("no network 'blue'");
  }

  @Test
  void identitiesNeedFeatureLevel6() {
    Commands older = cluster(5);
    assertThat(older.refused(put("db", ADMINS)).message()).contains("level 6");
    assertThat(older.refused(new Batch("ci", List.of(put("db", ADMINS)))).message())
        .contains("level 6");
  }

  @Test
  void aFullClusterCanStillReplaceAnIdentity() {
    for (int i = 0; i < RegistryLimits.MAX_IDENTITIES; i++) {
      log.done(put("n" + i, ADMINS));
    }
    assertThat(log.refused(put("db", ADMINS)).code()).isEqualTo(RefusalCode.LIMIT);
    log.done(put("n0", "host2"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "..", "a/b", "a.b", "Db", "db-", "db\n", "*"})
  void aNameMustSuitAPathAndACertificate(String name) {
    assertThatIllegalArgumentException().isThrownBy(() -> put(name, ADMINS));
  }
}
