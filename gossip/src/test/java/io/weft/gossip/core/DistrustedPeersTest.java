package io.weft.gossip.core;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.weft.gossip.GossipConfig;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.testing.CheapSigner;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.Decoded;
import io.weft.gossip.wire.Envelope;
import io.weft.gossip.wire.GossipCodec;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DistrustedPeersTest {
  private static final NodeId SELF = id(1);
  private static final NodeId PEER = id(2);
  private static final NodeId REGISTERED = id(3);
  private static final PeerAddress LOW = PeerAddress.parse("10.0.0.1:7940");
  private static final PeerAddress HIGH = PeerAddress.parse("10.0.0.2:7940");

  private final GossipCodec codec = new GossipCodec();
  private final Random random = new Random(1);
  private final Instance node = new Instance(HIGH);

  private final class Instance implements GossipEffects {
    final GossipCore core;
    long nowNanos;

    Instance(PeerAddress address) {
      core =
          new GossipCore(
              GossipConfig.defaults(),
              SELF,
              "h",
              address,
              new TreeMap<>(),
              1,
              new CheapSigner(SELF),
              random);
    }

    /** Returns its own item afterwards. */
    MemberItem receive(MemberItem claim) {
      var message = new Envelope(alive(PEER, 1), new Body.News(), List.of(claim), List.of());
      core.step(nowNanos, new GossipInput.LinkMessage(PEER, codec.encode(message)), this);
      return core.known().item;
    }

    @Override
    public boolean distrustsPeers() {
      return true;
    }

    @Override
    public boolean disputesLeave(NodeId member) {
      return member.equals(REGISTERED);
    }

    @Override
    public void sendDatagram(PeerAddress to, byte[] payload) {}

    @Override
    public void sendLink(NodeId to, byte[] payload) {}

    @Override
    public void emit(GossipEvent event) {}
  }

  private static NodeId id(int number) {
    return new NodeId("%064x".formatted(number));
  }

  private static MemberItem alive(NodeId id, long generation) {
    return new MemberItem(id, "h", LOW, MemberState.ALIVE, 0, generation, null);
  }

  @Test
  void aNodeYieldsToACopyThatRespondsToItsChallenge() {
    MemberItem challenge = node.receive(alive(SELF, 1));
    node.receive(new Instance(LOW).receive(challenge).with(MemberState.SUSPECT, PEER));

    assertThat(node.core.yieldedTo()).contains(LOW);
  }

  @Test
  void anUnsignedClaimIsOutbid() {
    node.receive(alive(SELF, 1));

    assertThat(node.receive(alive(SELF, 3)).generation()).isEqualTo(4);
    assertThat(node.core.yieldedTo()).isEmpty();
  }

  @Test
  void aProofFromBeforeAMoveIsOutbid() {
    MemberItem recorded = new Instance(LOW).receive(new Instance(HIGH).receive(alive(SELF, 1)));
    assertThat(node.receive(alive(SELF, 1)).generation()).isEqualTo(recorded.generation() - 1);
    node.receive(recorded);

    assertThat(node.core.yieldedTo()).isEmpty();
  }

  @Test
  void aNodeCannotBeMadeToRespondToItself() {
    MemberItem challenge = node.receive(alive(SELF, 1));
    MemberItem response = node.receive(alive(SELF, 2).with(challenge.proof()));
    node.receive(alive(SELF, 4).with(response.proof()));

    assertThat(node.core.yieldedTo()).isEmpty();
  }

  @Test
  void aProofOfTheWrongLengthIsMalformed() {
    node.receive(alive(SELF, 1).with(new MemberItem.Proof(1, ByteString.copyFrom(new byte[65]))));

    assertThat(node.core.malformed()).containsOnlyKeys(Decoded.Cause.BAD_FIELD);
  }

  @Test
  void claimsStartGenerationsAtALimitedRate() {
    for (int i = 0; i < 100; i++) {
      node.receive(alive(SELF, node.core.self().generation()));
    }
    assertThat(node.core.self().generation()).isEqualTo(1 + LocalMember.OUTBID_BURST);

    node.nowNanos += Step.NANOS_PER_SECOND;
    assertThat(node.receive(alive(SELF, 50)).generation()).isEqualTo(51);
  }

  @Test
  void inventedMembersDoNotEvictARegisteredOne() {
    node.receive(alive(REGISTERED, 1).with(MemberState.FAILED, null));
    for (int i = 0; i < Members.MAX_MEMBERS; i++) {
      node.receive(alive(id(10 + i), 1));
    }

    assertThat(node.core.malformed()).containsKey(Decoded.Cause.NO_ROOM);
    assertThat(node.core.member(REGISTERED)).isPresent();
  }
}
