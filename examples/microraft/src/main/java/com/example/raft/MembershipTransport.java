package com.example.raft;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.microraft.RaftEndpoint;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.TriggerLeaderElectionRequest;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import io.microraft.transport.Transport;
import io.weft.gossip.Member;
import io.weft.gossip.embed.Membership;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Carries Raft's messages between members. Each type has its own name, by which reports label it
 * and swarm faults tell an election from steady traffic.
 */
record MembershipTransport(Membership members) implements Transport {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final List<Class<? extends RaftMessage>> TYPES =
      List.of(
          AppendEntriesRequest.class,
          AppendEntriesSuccessResponse.class,
          AppendEntriesFailureResponse.class,
          PreVoteRequest.class,
          PreVoteResponse.class,
          VoteRequest.class,
          VoteResponse.class,
          InstallSnapshotRequest.class,
          InstallSnapshotResponse.class,
          TriggerLeaderElectionRequest.class);

  void listen(Consumer<RaftMessage> receiver) {
    for (var type : TYPES) {
      members.handle(
          type.getSimpleName(),
          request -> {
            receiver.accept(type.cast(Codec.decode(request.payload())));
            return completedFuture(new byte[0]);
          });
    }
  }

  @Override
  @SuppressWarnings("FutureReturnValueIgnored") // Raft repeats lost messages itself
  public void send(RaftEndpoint to, RaftMessage message) {
    var type = TYPES.stream().filter(t -> t.isInstance(message)).findFirst().orElseThrow();
    find(to)
        .ifPresent(member ->
            members.send(member.id(), type.getSimpleName(), Codec.encode(message), TIMEOUT));
  }

  @Override
  public boolean isReachable(RaftEndpoint peer) {
    return find(peer).filter(Member::present).isPresent();
  }

  private Optional<Member> find(RaftEndpoint peer) {
    return members.member((String) peer.getId());
  }
}
