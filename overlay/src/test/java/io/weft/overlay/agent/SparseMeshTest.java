package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.weft.gossip.testing.CheapSigner;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.TrafficInput;
import io.weft.overlay.agent.proto.Entries;
import io.weft.overlay.agent.proto.Entry;
import io.weft.overlay.agent.proto.FeedBatch;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.SignedBatch;
import io.weft.overlay.agent.rpc.RpcController;
import io.weft.overlay.config.TopologyConfig;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.vxlan.desired.DesiredTunnel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Six hosts on one ring, with every link that joining needed already closed. */
final class SparseMeshTest {
  private static final int HOSTS = 6;
  private static final long QUIET_MILLIS = 80_000;

  private HostWorld world;

  /** Has no link to the leader. */
  private SimHost far;

  private SimHost leader;

  @BeforeEach
  void start(@TempDir Path directory) {
    world = new HostWorld(1, directory);
    world.topology = new TopologyConfig(2, 10_000);
    world.grown(HOSTS).run(QUIET_MILLIS);
    leader = Objects.requireNonNull(world.leader());
    far =
        world.live().stream()
            .filter(h -> h != leader && !linked(h).contains(leader))
            .filter(h -> linked(h).stream().anyMatch(n -> !world.voters().contains(n.number)))
            .findFirst()
            .orElseThrow();
  }

  @AfterEach
  void stop() {
    world.close();
  }

  @Test
  void updatesNeedNoLinkToAVoterAndNeighboursCannotWithholdOrForgeThem() {
    assertOnlyStandingLinks();
    List<SimHost> neighbours = linked(far);
    SimHost rogue =
        neighbours.stream()
            .filter(h -> !world.voters().contains(h.number))
            .findFirst()
            .orElseThrow();
    world.network.filter = (from, to, _, _) -> from != rogue.number || to != far.number;
    createAndAwait("flooded");
    assertOnlyStandingLinks();

    world.network.filter = (_, _, _, _) -> true;
    long index = far.core().registryIndex();
    sendBatch(rogue, rogue);
    sendBatch(rogue, leader);
    world.run(1_000);
    assertThat(far.core().registryIndex()).isEqualTo(index);
    assertThat(far.core().rejected()).containsEntry("FORGED_REGISTRY_BATCH", 1L);

    world.network.filter =
        (from, to, channel, _) ->
            channel != Channel.REGISTRY
                || to != far.number
                || !neighbours.contains(world.get(from));
    createAndAwait("fetched");
  }

  @Test
  void missedBatchesComeFromANeighbourOnce() {
    world.network.filter = (_, to, channel, _) -> to != far.number || channel != Channel.REGISTRY;
    List<String> missed = List.of("red", "green", "blue");
    for (String network : missed) {
      world.submit(leader.number, CreateNetwork.named(network));
      world.run(200);
    }
    assertThat(far.core().registry().network("red")).isEmpty();

    List<RegistryMessage> received = new ArrayList<>();
    world.network.filter =
        (_, to, channel, bytes) -> {
          if (to == far.number && channel == Channel.REGISTRY) {
            received.add(parse(RegistryMessage.parser(), ByteString.copyFrom(bytes)));
          }
          return true;
        };
    world.run(10_000);
    assertThat(missed).allMatch(network -> far.core().registry().network(network).isPresent());
    assertThat(received).allMatch(RegistryMessage::hasFeed);
    assertThat(received.stream().map(m -> parse(FeedBatch.parser(), m.getFeed().getBatch())))
        .filteredOn(batch -> batch.getEntries().getEntryCount() > 0)
        .hasSameSizeAs(missed);
    assertOnlyStandingLinks();
  }

  private static <T> T parse(Parser<T> parser, ByteString bytes) {
    try {
      return parser.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void aTunnelOpensOnDemandSurvivesARestartAndDrainsWhenIdle() {
    assertThat(far.core().watchedPeers()).isEmpty();
    assertThat(Objects.requireNonNull(far.plan).tunnels()).as("only a placeholder").hasSize(1);
    far.put(new TrafficInput.Demand(leader.address.ip()));
    world.until("it is keyed", () -> sends(far, leader) && sends(leader, far));
    for (int i = 0; i < 6; i++) {
      leader.put(new TrafficInput.Active(Set.of(far.address.ip())));
      world.run(5_000);
    }
    assertThat(far.saw("tunnel-idle")).as("closed while one end used it").isFalse();

    far.crash();
    world.run(30_000);
    assertThat(sends(leader, far)).as("INV-NET-4").isTrue();
    far.start();
    world.until(
        "it is keyed again", () -> far.core().tunnelKeys().stream().anyMatch(k -> k.spiOut() != 0));

    world.until("both stop sending", () -> !sends(far, leader) && !sends(leader, far));
    assertThat(tunnel(far, leader).inbound()).isNotEmpty();
    assertThat(tunnel(leader, far).inbound()).isNotEmpty();
    world.run(QUIET_MILLIS);
    assertThat(tunnel(far, leader).inbound()).isEmpty();
    assertThat(far.plan.tunnels()).as("any may have inherited keys").hasSize(HOSTS - 1);
    assertThat(Objects.requireNonNull(leader.plan).tunnels())
        .hasSize(1)
        .allMatch(t -> t.inbound().isEmpty());
    assertOnlyStandingLinks();
  }

  @Test
  void requestsAndRotationsReachHostsWithoutALink() {
    List<RpcController.Request> received = new ArrayList<>();
    far.put(new RpcController.Serve(received::add));
    leader.put(new RpcController.Call(far.id, new byte[] {7}, new Answer<>()));
    world.until("the request arrives", () -> received.size() == 1);

    world.submit(far.number, CreateNetwork.named("blue"));
    Answer<CommandResult.Answer> revoked = new Answer<>();
    SimHost voter =
        world.live().stream()
            .filter(h -> h != leader && world.voters().contains(h.number))
            .findFirst()
            .orElseThrow();
    voter.crash();
    leader.put(new HostInput.RevokeHost(voter.id, revoked));
    world.await(revoked).granted();
    world.until(
        "the CA and the gossip key are replaced",
        () ->
            world.live().stream()
                .allMatch(h -> h.saw("ca-retired") && h.saw("gossip-key-removed")));
    assertThat(world.live()).allMatch(h -> h.shutOut.contains(voter.id));
  }

  @Test
  void aHostWithAHigherLimitKeepsAllItsLinksAndTunnels() {
    far.topology = TopologyConfig.DEFAULTS;
    far.restart();
    world.run(QUIET_MILLIS);
    assertThat(linked(far)).hasSize(HOSTS - 1).allMatch(h -> sends(h, far) && sends(far, h));
    assertThat(far.saw("tunnel-idle")).isFalse();
  }

  @Test
  void aLateHostDoesNotMistakeItsOwnDelayForALostQuorum() {
    SimHost late = nonVoter();
    Set<Integer> asked = new TreeSet<>();
    runStarved(late, 5);
    world.network.filter =
        (from, to, channel, bytes) -> {
          if (from == late.number && channel == Channel.REGISTRY && parse(bytes).hasWatch()) {
            asked.add(to);
          }
          return to != late.number || channel != Channel.REGISTRY;
        };
    runStarved(late, 16);
    assertThat(late.core().registryAgeMillis()).isEmpty();
    assertThat(asked).isEmpty();
    var write = world.begin(late.number, CreateNetwork.named("blue"));
    runStarved(late, 1);
    assertThat(leader.core().registry().network("blue")).isPresent();

    runStarved(late, 28);
    assertThat(write.refusal().message()).doesNotContain("nothing was changed");
    assertThat(asked).as("the voters that it tried to watch").hasSize(1);
    assertThat(late.core().registryAgeMillis()).as("a lasting silence").isPresent();
  }

  @Test
  void pastStarvationDoesNotDelayTheWatchThatReplacesASilentFeed() {
    SimHost late = nonVoter();
    runStarved(late, 10);
    world.network.filter =
        (_, to, channel, bytes) ->
            to != late.number || channel != Channel.REGISTRY || !parse(bytes).hasFeed();
    for (int second = 0; second < 35; second++) {
      late.put(new HostInput.CpuUsage(400_000_000, 0));
      world.run(1_000);
      assertThat(late.core().registryAgeMillis()).as("after %d s", second).isEmpty();
    }
  }

  private SimHost nonVoter() {
    return world.live().stream()
        .filter(h -> !world.voters().contains(h.number))
        .findFirst()
        .orElseThrow();
  }

  private void runStarved(SimHost host, int seconds) {
    for (int i = 0; i < seconds; i++) {
      host.put(new HostInput.CpuUsage(5_000_000, 200_000_000));
      world.run(1_000);
    }
  }

  private static RegistryMessage parse(byte[] bytes) {
    try {
      return RegistryMessage.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private void createAndAwait(String network) {
    world.submit(leader.number, CreateNetwork.named(network));
    world.until(
        network + " is everywhere",
        () ->
            world.live().stream().allMatch(h -> h.core().registry().network(network).isPresent()));
  }

  private void sendBatch(SimHost signer, SimHost origin) {
    long index = far.core().registryIndex();
    ByteString batch =
        FeedBatch.newBuilder()
            .setOrigin(ByteString.copyFrom(origin.id.bytes()))
            .setGeneration(Long.MAX_VALUE)
            .setEntries(
                Entries.newBuilder()
                    .setAfterIndex(index)
                    .addEntry(Entry.newBuilder().setIndex(index + 1)))
            .build()
            .toByteString();
    CheapSigner key = new CheapSigner(signer.id);
    byte[] signature =
        key.sign(ByteString.copyFromUtf8("weft registry feed ").concat(batch).toByteArray());
    var signed =
        SignedBatch.newBuilder()
            .setBatch(batch)
            .setPublicKey(ByteString.copyFrom(key.own().encoded()))
            .setSignature(ByteString.copyFrom(signature));
    world.network.sendBetween(
        signer,
        far,
        Channel.REGISTRY,
        RegistryMessage.newBuilder().setFeed(signed).build().toByteArray());
  }

  private void assertOnlyStandingLinks() {
    for (SimHost host : world.live()) {
      assertThat(linked(host)).hasSizeBetween(2, world.voters().contains(host.number) ? 4 : 2);
      assertThat(host.core().registryInReach()).isTrue();
      assertThat(host.core().registryAgeMillis()).isEmpty();
    }
  }

  private List<SimHost> linked(SimHost host) {
    return world.live().stream()
        .filter(h -> host.core().links().stream().anyMatch(l -> l.up() && l.id().equals(h.id)))
        .toList();
  }

  private static boolean sends(SimHost from, SimHost to) {
    return Objects.requireNonNull(from.plan).tunnels().stream()
        .anyMatch(t -> t.peer().equals(to.address.ip()) && t.outbound() != null);
  }

  private static DesiredTunnel tunnel(SimHost from, SimHost to) {
    return Objects.requireNonNull(from.plan).tunnels().stream()
        .filter(t -> t.peer().equals(to.address.ip()))
        .findFirst()
        .orElseThrow();
  }
}
