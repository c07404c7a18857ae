package io.weft.overlay.registry.atomix;

import com.google.protobuf.InvalidProtocolBufferException;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.cluster.impl.DefaultRaftMember;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.ConfigureRequest;
import io.atomix.protocols.raft.storage.log.entry.ConfigurationEntry;
import io.atomix.protocols.raft.storage.log.entry.InitializeEntry;
import io.weft.overlay.registry.atomix.proto.Frame;
import io.weft.overlay.registry.atomix.proto.VoteCall;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** One life of a node that has nobody but the test to talk to. */
final class LoneNode {
  final Node node;
  private final VirtualCluster cluster;
  private final List<Frame> said = new ArrayList<>();

  LoneNode(VirtualCluster cluster, int number) {
    this.cluster = cluster;
    node =
        new Node(
            number,
            cluster.world.runtime(),
            cluster.disk(number),
            (to, message) -> said.add(frame(message)));
  }

  private static Frame frame(byte[] message) {
    try {
      return Frame.parseFrom(message);
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError("what an engine says can be read", e);
    }
  }

  private Frame answer(int from, Frame.Builder question) {
    said.clear();
    node.engine.receive(
        Node.idOf(from), question.setVersion(Calls.VERSION).setCall(7).build().toByteArray());
    cluster.world.run(10);
    return said.stream()
        .filter(frame -> frame.getCall() == 7 && frame.getBodyCase() != Frame.BodyCase.FAILURE)
        .findFirst()
        .orElseThrow();
  }

  /** Whether it votes for this one, whose log is longer than any. */
  boolean votesFor(int candidate, long term) {
    VoteCall vote =
        VoteCall.newBuilder()
            .setTerm(term)
            .setCandidate(Node.idOf(candidate).hex())
            .setLastLogIndex(1_000)
            .setLastLogTerm(term - 1)
            .build();
    return answer(candidate, Frame.newBuilder().setVote(vote)).getVoteReply().getGranted();
  }

  /** A leader tells it of these voters. */
  void hearOfVoters(int leader, long term, long index, int... voters) {
    ConfigureRequest request =
        ConfigureRequest.builder()
            .withTerm(term)
            .withLeader(Members.id(Node.idOf(leader)))
            .withIndex(index)
            .withTime(1)
            .withMembers(members(voters))
            .build();
    var _ = answer(leader, Frame.newBuilder().setConfigure(Frames.write(request)));
  }

  /** A leader sends the first two entries of its log, the second of which has these voters. */
  void appendVoters(int leader, long term, int... voters) {
    AppendRequest request =
        AppendRequest.builder()
            .withTerm(term)
            .withLeader(Members.id(Node.idOf(leader)))
            .withPrevLogIndex(0)
            .withPrevLogTerm(0)
            .withCommitIndex(0)
            .withEntries(
                List.of(
                    new InitializeEntry(term, 1), new ConfigurationEntry(term, 1, members(voters))))
            .build();
    var _ = answer(leader, Frame.newBuilder().setAppend(Frames.write(request, 1)));
  }

  private static List<RaftMember> members(int... voters) {
    return IntStream.of(voters)
        .<RaftMember>mapToObj(voter ->
            new DefaultRaftMember(
                Members.id(Node.idOf(voter)), RaftMember.Type.ACTIVE, Instant.ofEpochMilli(1)))
        .toList();
  }

  /** Its host loses the power. */
  void losePower() {
    node.engine.close();
    cluster.disk(numberOf(node)).losePower(cluster.world.random());
  }

  private static int numberOf(Node node) {
    return Integer.parseInt(node.id.hex().substring(0, 2), 16);
  }
}
