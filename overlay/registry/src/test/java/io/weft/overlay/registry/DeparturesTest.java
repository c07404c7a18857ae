package io.weft.overlay.registry;

import static io.weft.overlay.registry.Commands.HASH;
import static io.weft.overlay.registry.Commands.host;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.registry.batch.Batch;
import io.weft.overlay.registry.cluster.ClusterCommands.RaiseFeatureLevel;
import io.weft.overlay.registry.hosts.HostCommands.BanHost;
import io.weft.overlay.registry.hosts.HostCommands.FenceHost;
import io.weft.overlay.registry.hosts.HostCommands.RegisterHost;
import io.weft.overlay.registry.hosts.HostCommands.ReleaseHost;
import io.weft.overlay.registry.hosts.HostCommands.RevokeHost;
import io.weft.overlay.registry.hosts.TokenCommands.CreateToken;
import io.weft.overlay.registry.hosts.TokenCommands.UseToken;
import io.weft.overlay.registry.identities.IdentityCommands.PutIdentity;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.voters.VoterCommands.SetVoterPolicy;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** INV-SEC-8, and the replacement of a host. */
class DeparturesTest {
  private final Commands log = Commands.cluster(3);

  @BeforeEach
  void raiseLevel() {
    log.done(RaiseFeatureLevel.to(6, log.state));
    log.done(new FenceHost(host(3)));
    log.done(RaiseFeatureLevel.to(7, log.state));
    log.done(CreateNetwork.named("blue"));
    token("admins", Grant.ADMIN);
    token("workers", Grant.WORKER);
  }

  private void token(String id, Grant grant) {
    log.done(new CreateToken(id, HASH, log.timeMillis + 60_000, 9, grant));
  }

  private static UseToken join(String token, int number) {
    return new UseToken(token, HASH, host(number), "host" + number);
  }

  private static RegistryCommand departure(String how, NodeId id) {
    return switch (how) {
      case "leave" -> new ReleaseHost(id);
      case "remove" -> new FenceHost(id);
      default -> new RevokeHost(id);
    };
  }

  private static PutIdentity identity(String host, long lifetimeMillis) {
    var db = new LabelSelector(new TreeMap<>(Map.of("app", "db")));
    return new PutIdentity(
        new WorkloadIdentity("db", "blue", db, List.of(host), lifetimeMillis, null));
  }

  private boolean holdsIdentity(int number) {
    return log.state.identities().get("db").permits(log.state, host(number));
  }

  @ParameterizedTest
  @ValueSource(strings = {"leave", "remove", "revoke"})
  void aWorkerReturnsNeitherByItsIdentityNorByItsToken(String how) {
    log.done(join("workers", 4));
    log.done(departure(how, host(4)));
    assertThat(log.refused(new RegisterHost(host(4), "host4")).code())
        .isEqualTo(RefusalCode.HOST_REVOKED);
    assertThat(log.refused(join("admins", 4)).code()).isEqualTo(RefusalCode.HOST_REVOKED);
    assertThat(log.refused(join("workers", 5)).code()).isEqualTo(RefusalCode.TOKEN_REVOKED);
    log.done(join("admins", 5));
  }

  @ParameterizedTest
  @ValueSource(strings = {"leave", "remove", "revoke"})
  void anAdminTakesEveryTokenWithIt(String how) {
    log.done(departure(how, host(2)));
    assertThat(log.state.tokens()).hasSize(2).allMatch(Token::revoked);
  }

  @ParameterizedTest
  @ValueSource(strings = {"leave", "remove"})
  void anEphemeralHostReturnsAndKeepsItsFleetsToken(String how) {
    token("fleet", Grant.WORKER.withEphemeralMillis(60_000));
    log.done(join("fleet", 4));
    log.done(departure(how, host(4)));
    log.refused(new BanHost(host(4)));
    log.done(new RegisterHost(host(4), "host4"));
    log.done(join("fleet", 5));
  }

  @Test
  void aHostThatAnOlderReleaseRemovedIsBannedWithoutCostingLaterTokens() {
    assertThat(log.state.awaitingBan()).extracting(Host::id).containsExactly(host(3));
    log.refused(new RegisterHost(host(3), "host3"));
    log.refused(new BanHost(host(2)));
    log.done(new BanHost(host(3)));
    assertThat(log.state.revoked(host(3))).isTrue();
    assertThat(log.state.tokens()).noneMatch(Token::revoked);
  }

  @Test
  void aManifestDoesNotPassAnIdentityToANamesake() {
    log.done(new Batch("ci", List.of(identity("host2", 60_000))));
    log.done(new RevokeHost(host(2)));
    token("new", Grant.ADMIN);
    log.done(new UseToken("new", HASH, host(4), "host2"));
    assertThat(log.state.identities().get("db").declared(log.state).hosts())
        .containsExactly("host2");
    log.done(new Batch("ci", List.of(identity("host2", 120_000))));
    assertThat(holdsIdentity(4)).isFalse();
    log.done(identity("host2", 120_000));
    assertThat(holdsIdentity(4)).isTrue();
  }

  @Test
  void aReplacementTakesThePinnedVoteAndTheIdentitiesAndMayBeRetried() {
    log.done(identity("host2", 60_000));
    log.done(join("admins", 4));
    log.done(
        new SetVoterPolicy(VoterPolicy.AUTOMATIC.pinnedTo(List.of(host(1), host(2), host(4)))));
    assertThat(log.refused(new UseToken("workers", HASH, host(5), "host2", host(2))).code())
        .isEqualTo(RefusalCode.FORBIDDEN);
    assertThat(log.state.active(host(2))).isTrue();

    log.done(new UseToken("admins", HASH, host(5), "host2", host(2)));
    log.done(new UseToken("admins", HASH, host(5), "host2", host(2)));

    assertThat(log.state.revoked(host(2))).isTrue();
    assertThat(holdsIdentity(5)).isTrue();
    assertThat(log.state.voterPolicy().pinned())
        .containsExactlyInAnyOrder(host(1), host(4), host(5));
    log.refused(new UseToken("admins", HASH, host(5), "host2", host(4)));
  }

  @Test
  void aWorkersReplacementIsAWorkerAndItsTokenAdmitsNobodyElse() {
    log.done(join("workers", 4));
    log.done(new UseToken("admins", HASH, host(5), "host4", host(4)));
    assertThat(log.state.isWorker(host(5))).isTrue();
    assertThat(log.refused(join("admins", 6)).code()).isEqualTo(RefusalCode.TOKEN_REVOKED);
  }
}
