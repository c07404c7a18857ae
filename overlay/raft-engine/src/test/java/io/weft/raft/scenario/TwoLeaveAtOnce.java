package io.weft.raft.scenario;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.protocol.LeaveRequest;
import io.atomix.protocols.raft.protocol.LeaveResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;

/** Patch 17: two members ask the leader to be taken out, one right after the other. */
public final class TwoLeaveAtOnce implements Callable<String> {
  @Override
  public String call() throws Exception {
    try (Member a = new Member("a", "b", "c")) {
      a.becomeLeader();
      long _ = a.openSession();
      List<CompletableFuture<?>> both = List.of(leave(a, "b"), leave(a, "c"));
      a.runtime.runUntil(() -> both.stream().allMatch(CompletableFuture::isDone), 2_000);
      return "out: %s and %s, members: %d"
          .formatted(
              isOut(both.getFirst()),
              isOut(both.getLast()),
              a.raft.getCluster().getConfiguration().members().size());
    }
  }

  private static CompletableFuture<?> leave(Member a, String who) {
    return a.begin(
        "Leave",
        LeaveRequest.builder()
            .withMember(a.raft.getCluster().getMember(MemberId.from(who)))
            .build());
  }

  private static boolean isOut(CompletableFuture<?> answer) {
    return answer.getNow(null) instanceof LeaveResponse response
        && response.status() == RaftResponse.Status.OK;
  }
}
