package io.weft.overlay.registry.atomix;

import com.google.protobuf.ByteString;
import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.ReadConsistency;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.protocol.CommandRequest;
import io.atomix.protocols.raft.protocol.CommandResponse;
import io.atomix.protocols.raft.protocol.KeepAliveRequest;
import io.atomix.protocols.raft.protocol.OpenSessionRequest;
import io.atomix.protocols.raft.protocol.OpenSessionResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.atomix.protocols.raft.roles.WeftHooks;
import io.weft.overlay.registry.atomix.proto.SubmitReply;
import io.weft.raft.RaftRuntime;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Submits commands on the leader. Atomix requires a session, so the leader opens one per term and
 * sequences all commands in it, including forwarded ones.
 */
final class Proposer {
  /** Expires a former leader's session, in log time. */
  static final long SESSION_TIMEOUT_MILLIS = 600_000;

  /** A keep-alive lets Atomix discard cached results. */
  static final int COMMANDS_BETWEEN_KEEP_ALIVES = 128;

  /** The limit on queued and in-flight commands. */
  static final int MAX_WAITING = 4096;

  /**
   * Commands that arrive during a commit are batched for up to this long, to share one message and
   * sync.
   */
  private static final Duration BATCH_DELAY = Duration.ofMillis(5);

  private record Waiting(ByteString command, CompletableFuture<SubmitReply> answer) {}

  private final RaftContext raft;
  private final ServerOnlyProtocol server;
  private final MemberId self;
  private final RegistryType type;
  private final GuardedRuntime runtime;
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  private long sessionTerm;
  private long session;
  private long sequence;
  private long completed;
  private boolean opening;
  private boolean held;
  private int inFlight;
  private RaftRuntime.Cancellable commitNotice = () -> {};
  private RaftRuntime.@Nullable Cancellable batchTimer;

  Proposer(
      RaftContext raft,
      ServerOnlyProtocol server,
      MemberId self,
      RegistryType type,
      GuardedRuntime runtime) {
    this.raft = raft;
    this.server = server;
    this.self = self;
    this.type = type;
    this.runtime = runtime;
  }

  /** Proposes a command, when this node leads; the future always completes normally. */
  CompletableFuture<SubmitReply> propose(byte[] command) {
    if (held
        || raft.getRole() != RaftServer.Role.LEADER
        || waiting.size() + inFlight >= MAX_WAITING) {
      return CompletableFuture.completedFuture(retry());
    }
    if (sessionTerm != raft.getTerm()) {
      forgetSession();
      sessionTerm = raft.getTerm();
    }
    Waiting proposal = new Waiting(ByteString.copyFrom(command), new CompletableFuture<>());
    waiting.add(proposal);
    if (session != 0) {
      scheduleBatch();
    } else if (!opening) {
      open();
    }
    return proposal.answer();
  }

  /**
   * Commits an empty keep-alive as a read barrier (design/registry.md). Every version can read it,
   * and no state machine sees it.
   *
   * @return true if it committed, so no later leader had committed anything before the call; may
   *     never complete if the leader steps down
   */
  CompletableFuture<Boolean> barrier() {
    var handler = server.onKeepAlive;
    if (raft.getRole() != RaftServer.Role.LEADER || handler == null) {
      return CompletableFuture.completedFuture(false);
    }
    long term = raft.getTerm();
    return handler
        .apply(
            KeepAliveRequest.builder()
                .withSessionIds(new long[0])
                .withCommandSequences(new long[0])
                .withEventIndexes(new long[0])
                .build())
        .handle((response, error) -> {
          runtime.check(error);
          // In a later term, another leader's entry may have replaced it.
          return error == null
              && response.status() == RaftResponse.Status.OK
              && raft.getTerm() == term;
        });
  }

  /** While held, no command is appended, so that a successor can catch up. */
  void hold(boolean on) {
    held = on;
    runtime.execute(this::drain);
  }

  /** Drops the session and tells queued commands to retry. */
  void forgetSession() {
    session = 0;
    sequence = 0;
    completed = 0;
    opening = false;
    Waiting proposal;
    while ((proposal = waiting.poll()) != null) {
      proposal.answer().complete(retry());
    }
  }

  private void open() {
    var handler = server.onOpenSession;
    if (handler == null) {
      forgetSession();
      return;
    }
    opening = true;
    long term = sessionTerm;
    var _ =
        handler
            .apply(
                OpenSessionRequest.builder()
                    .withMemberId(self)
                    .withServiceName(RegistryType.SERVICE)
                    .withServiceType(type)
                    .withServiceConfig(LogCodec.serviceOptions())
                    .withReadConsistency(ReadConsistency.LINEARIZABLE)
                    .withMinTimeout(0)
                    .withMaxTimeout(SESSION_TIMEOUT_MILLIS)
                    .build())
            .whenComplete((response, error) -> opened(term, response, error));
  }

  private void opened(
      long term, @Nullable OpenSessionResponse response, @Nullable Throwable error) {
    if (term != sessionTerm || !opening) {
      return; // stale term
    }
    opening = false;
    runtime.check(error);
    if (error != null || response == null || response.status() != RaftResponse.Status.OK) {
      forgetSession();
      return;
    }
    session = response.session();
    drain();
  }

  private void scheduleBatch() {
    if (inFlight == 0 && waiting.size() == 1) {
      runtime.execute(this::drain); // deferred, to batch commands that arrived together
    } else if (batchTimer == null) {
      batchTimer = runtime.schedule(BATCH_DELAY, this::drain);
    }
  }

  /**
   * Followers learn of a commit with the next batch. If none follows, an early heartbeat lets their
   * hosts respond promptly.
   */
  private void onBatchCommitted() {
    if (waiting.isEmpty()) {
      commitNotice.cancel();
      commitNotice = runtime.schedule(BATCH_DELAY, () -> WeftHooks.heartbeat(raft));
    } else {
      drain();
    }
  }

  private void drain() {
    if (batchTimer != null) {
      batchTimer.cancel();
      batchTimer = null;
    }
    var handler = server.onCommand;
    Waiting proposal;
    while (!held && session != 0 && (proposal = waiting.poll()) != null) {
      if (handler == null) {
        proposal.answer().complete(retry());
        continue;
      }
      long number = ++sequence;
      commitNotice.cancel();
      inFlight++;
      CompletableFuture<SubmitReply> answer = proposal.answer();
      var _ =
          handler
              .apply(
                  CommandRequest.builder()
                      .withSession(session)
                      .withSequence(number)
                      .withOperation(LogCodec.operation(proposal.command().toByteArray()))
                      .build())
              .whenComplete((response, error) -> committed(number, answer, response, error));
      if (number % COMMANDS_BETWEEN_KEEP_ALIVES == 0) {
        keepAlive();
      }
    }
  }

  private void committed(
      long number,
      CompletableFuture<SubmitReply> answer,
      @Nullable CommandResponse response,
      @Nullable Throwable error) {
    if (--inFlight == 0) {
      runtime.execute(this::onBatchCommitted);
    }
    runtime.check(error);
    if (error != null || response == null || response.status() != RaftResponse.Status.OK) {
      // For example, an unknown session. A new one is cheap, and the caller retries.
      if (raft.getRole() == RaftServer.Role.LEADER) {
        forgetSession();
      }
      answer.complete(retry());
      return;
    }
    completed = Math.max(completed, number);
    byte[] result = response.result();
    if (result == null || result.length == 0 || result[0] != RegistryService.OK) {
      answer.complete(SubmitReply.newBuilder().setOutcome(SubmitReply.Outcome.BROKEN).build());
      return;
    }
    answer.complete(
        SubmitReply.newBuilder()
            .setOutcome(SubmitReply.Outcome.DONE)
            .setResult(ByteString.copyFrom(result, 1, result.length - 1))
            .build());
  }

  private void keepAlive() {
    var handler = server.onKeepAlive;
    if (handler != null && completed > 0) {
      var _ =
          handler.apply(
              KeepAliveRequest.builder()
                  .withSessionIds(new long[] {session})
                  .withCommandSequences(new long[] {completed})
                  .withEventIndexes(new long[] {session})
                  .build());
    }
  }

  private static SubmitReply retry() {
    return SubmitReply.newBuilder().setOutcome(SubmitReply.Outcome.RETRY).build();
  }
}
