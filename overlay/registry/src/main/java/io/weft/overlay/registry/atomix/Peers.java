package io.weft.overlay.registry.atomix;

import com.google.protobuf.ByteString;
import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.AppendResponse;
import io.atomix.protocols.raft.protocol.ConfigureRequest;
import io.atomix.protocols.raft.protocol.ConfigureResponse;
import io.atomix.protocols.raft.protocol.InstallRequest;
import io.atomix.protocols.raft.protocol.InstallResponse;
import io.atomix.protocols.raft.protocol.JoinRequest;
import io.atomix.protocols.raft.protocol.JoinResponse;
import io.atomix.protocols.raft.protocol.PollRequest;
import io.atomix.protocols.raft.protocol.PollResponse;
import io.atomix.protocols.raft.protocol.ReconfigureRequest;
import io.atomix.protocols.raft.protocol.ReconfigureResponse;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;
import io.weft.overlay.registry.atomix.proto.BallotReply;
import io.weft.overlay.registry.atomix.proto.Frame;
import io.weft.overlay.registry.atomix.proto.MembershipCall;
import io.weft.overlay.registry.atomix.proto.MembershipReply;
import io.weft.overlay.registry.atomix.proto.SubmitCall;
import io.weft.overlay.registry.atomix.proto.SubmitReply;
import io.weft.raft.RaftRuntime;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** Sends this voter's Raft requests. */
final class Peers extends ServerOnlyProtocol {
  private final Calls calls;
  private final RaftRuntime runtime;
  private final Quiescence quiescence;
  private final LongConsumer term;
  private final List<AppendExtension> extensions;

  /**
   * Creates the protocol client.
   *
   * @param runtime supplies the log clock
   * @param term receives the term of a peer that rejects a configuration. Atomix's response omits
   *     it, so a stale leader would otherwise retry forever
   */
  Peers(
      Calls calls,
      RaftRuntime runtime,
      Quiescence quiescence,
      List<AppendExtension> extensions,
      LongConsumer term) {
    this.extensions = extensions;
    this.quiescence = quiescence;
    this.calls = calls;
    this.runtime = runtime;
    this.term = term;
  }

  /** Uses the longest timeout: a timer repeats pre-votes, and an early one may get the response. */
  @Override
  public CompletableFuture<PollResponse> poll(MemberId to, PollRequest request) {
    return calls.call(
        to,
        Frame.newBuilder().setPoll(Frames.write(request)),
        Frame.BodyCase.POLL_REPLY,
        calls.maxTimeoutMillis(),
        frame -> Frames.readPoll(observeTime(frame.getPollReply())));
  }

  @Override
  public CompletableFuture<VoteResponse> vote(MemberId to, VoteRequest request) {
    return calls.call(
        to,
        Frame.newBuilder().setVote(Frames.write(request)),
        Frame.BodyCase.VOTE_REPLY,
        calls.timeoutMillis(to),
        frame -> Frames.readVote(observeTime(frame.getVoteReply())));
  }

  /**
   * Passes the time in a vote response to the log clock. A candidate needs the log time, since it
   * will timestamp entries if elected.
   */
  private BallotReply observeTime(BallotReply reply) {
    Frames.readTime(reply).ifPresent(runtime::told);
    return reply;
  }

  @Override
  public CompletableFuture<AppendResponse> append(MemberId to, AppendRequest request) {
    if (!request.entries().isEmpty()) {
      quiescence.wake(runtime.monotonicNanos());
    }
    boolean idle = quiescence.announcesIdle();
    var append = Frames.write(request, runtime.leaderMillis()).toBuilder().setIdle(idle);
    extensions.forEach(extension -> extension.onSend(to, append));
    var response =
        calls.call(
            to,
            Frame.newBuilder().setAppend(append),
            Frame.BodyCase.APPEND_REPLY,
            calls.timeoutMillis(to),
            Frame::getAppendReply);
    extensions.forEach(extension -> extension.onSent(to, response));
    return response
        .whenComplete((reply, error) ->
            quiescence.onResponse(
                runtime.monotonicNanos(),
                to.id(),
                idle,
                error == null ? reply.getToleratedMillis() : 0))
        .thenApply(Frames::read);
  }

  @Override
  public CompletableFuture<ConfigureResponse> configure(MemberId to, ConfigureRequest request) {
    return calls.call(
        to,
        Frame.newBuilder().setConfigure(Frames.write(request)),
        Frame.BodyCase.CONFIGURE_REPLY,
        calls.timeoutMillis(to),
        frame -> {
          if (frame.getConfigureReply().hasRefusal()) {
            term.accept(Bounds.term(frame.getConfigureReply().getTerm()));
          }
          return Frames.readConfigure(frame.getConfigureReply());
        });
  }

  @Override
  public CompletableFuture<InstallResponse> install(MemberId to, InstallRequest request) {
    return calls.call(
        to,
        Frame.newBuilder().setInstall(Frames.write(request)),
        Frame.BodyCase.INSTALL_REPLY,
        calls.timeoutMillis(to),
        frame -> Frames.readInstall(frame.getInstallReply()));
  }

  // Membership changes wait for a commit, so their timeouts are longer.

  @Override
  public CompletableFuture<JoinResponse> join(MemberId to, JoinRequest request) {
    return calls.call(
        to,
        Frame.newBuilder()
            .setMembership(Frames.write(MembershipCall.Change.JOIN, request.member(), 0, 0)),
        Frame.BodyCase.MEMBERSHIP_REPLY,
        calls.slowestTimeoutMillis() * 4,
        frame -> Frames.readMembership(JoinResponse.builder(), frame.getMembershipReply()));
  }

  CompletableFuture<MembershipReply> leave(MemberId to, MembershipCall request) {
    return leave(calls, to, request);
  }

  /**
   * Uses the longest timeout: the caller retries on a timer, and gets no heartbeats to adapt to.
   */
  static CompletableFuture<MembershipReply> leave(
      Calls calls, MemberId to, MembershipCall request) {
    return calls.call(
        to,
        Frame.newBuilder().setMembership(request),
        Frame.BodyCase.MEMBERSHIP_REPLY,
        calls.maxTimeoutMillis() * 2,
        frame -> checked(frame.getMembershipReply()));
  }

  private static MembershipReply checked(MembershipReply reply) {
    var _ = Members.read(reply.getConfiguration()); // validates
    return reply;
  }

  @Override
  public CompletableFuture<ReconfigureResponse> reconfigure(
      MemberId to, ReconfigureRequest request) {
    return calls.call(
        to,
        Frame.newBuilder()
            .setMembership(
                Frames.write(
                    MembershipCall.Change.RECONFIGURE,
                    request.member(),
                    request.index(),
                    request.term())),
        Frame.BodyCase.MEMBERSHIP_REPLY,
        calls.slowestTimeoutMillis() * 4,
        frame -> Frames.readMembership(ReconfigureResponse.builder(), frame.getMembershipReply()));
  }

  /** Forwards a command to the leader. */
  CompletableFuture<SubmitReply> submit(MemberId to, byte[] command, long submitTimeoutMillis) {
    return calls.call(
        to,
        Frame.newBuilder()
            .setSubmit(SubmitCall.newBuilder().setCommand(ByteString.copyFrom(command))),
        Frame.BodyCase.SUBMIT_REPLY,
        submitTimeoutMillis,
        Frame::getSubmitReply);
  }
}
