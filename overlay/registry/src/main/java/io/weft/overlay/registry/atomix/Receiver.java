package io.weft.overlay.registry.atomix;

import com.google.protobuf.InvalidProtocolBufferException;
import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.cluster.impl.RaftMemberContext;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.protocol.ConfigurationResponse;
import io.atomix.protocols.raft.protocol.JoinRequest;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.atomix.protocols.raft.protocol.ReconfigureRequest;
import io.atomix.protocols.raft.roles.WeftHooks;
import io.atomix.protocols.raft.storage.system.Configuration;
import io.weft.overlay.registry.atomix.proto.Frame;
import io.weft.overlay.registry.atomix.proto.MembershipCall;
import io.weft.overlay.registry.atomix.proto.PlainReply;
import io.weft.overlay.registry.atomix.proto.ProbeReply;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Validates incoming messages before Atomix sees them: their structure, ranges, and that the named
 * sender matches the link's certificate (INV-SEC-4). Invalid ones are counted and dropped.
 */
final class Receiver {
  /**
   * The largest accepted increase of the term. An election raises the term by one, so a huge jump
   * is an attempt to exhaust terms.
   */
  static final long MAX_TERM_JUMP = 1L << 20;

  private static final Logger LOG = LoggerFactory.getLogger(Receiver.class);

  private final RaftContext raft;
  private final Configurations configurations;
  private final ServerOnlyProtocol server;
  private final Calls calls;
  private final Quiescence quiescence;
  private final CommitLatency latency;
  private final List<AppendExtension> extensions;
  private final Proposer proposer;
  private final Departures departures;
  private final GuardedRuntime runtime;
  private final BiConsumer<MemberId, Frame> send;

  /** The term in which this voter first yielded since it last had a leader; -1 if it has not. */
  private long yieldedTerm = -1;

  private long yieldedNanos;

  Receiver(
      RaftContext raft,
      Configurations configurations,
      ServerOnlyProtocol server,
      Calls calls,
      Quiescence quiescence,
      CommitLatency latency,
      List<AppendExtension> extensions,
      Proposer proposer,
      Departures departures,
      GuardedRuntime runtime,
      BiConsumer<MemberId, Frame> send) {
    this.raft = raft;
    this.configurations = configurations;
    this.server = server;
    this.calls = calls;
    this.quiescence = quiescence;
    this.latency = latency;
    this.extensions = extensions;
    this.proposer = proposer;
    this.departures = departures;
    this.runtime = runtime;
    this.send = send;
  }

  /**
   * Returns whether the message was valid.
   *
   * @param outside the sender is not a known or designated voter. It may only request its own
   *     removal, unless the committed configuration includes it
   */
  boolean receive(MemberId from, byte[] message, boolean outside) {
    try {
      Frame frame = Frame.parseFrom(message);
      if (frame.getVersion() != Calls.VERSION) {
        throw new IllegalArgumentException("version " + frame.getVersion());
      }
      if (outside && !isOwnLeave(from, frame) && !configurations.committedIncludes(from)) {
        throw new IllegalArgumentException(from + " is not a voter");
      }
      handle(from, frame);
      return true;
    } catch (InvalidProtocolBufferException | IllegalArgumentException | NullPointerException e) {
      // Atomix's builders throw NullPointerException for missing fields.
      LOG.debug("dropped a message from {}", from, e);
      return false;
    }
  }

  private static boolean isOwnLeave(MemberId from, Frame frame) {
    MembershipCall call = frame.getMembership();
    return frame.getBodyCase() == Frame.BodyCase.MEMBERSHIP
        && call.getChange() == MembershipCall.Change.LEAVE
        && Frames.sameMember(Members.read(call.getMember()).memberId(), from);
  }

  /**
   * Resets Atomix's retry backoff, which grows to a minute, on any sign that the member is alive.
   */
  void resetBackoff(MemberId member) {
    RaftMemberContext state = raft.getCluster().getMemberState(member);
    if (state != null) {
      state.resetFailureCount();
    }
  }

  private void handle(MemberId from, Frame frame) {
    switch (frame.getBodyCase()) {
      case POLL -> {
        var request = Frames.read(frame.getPoll());
        check(from, request.candidate(), request.term());
        respond(
            from,
            frame,
            WeftHooks.isJoining(raft) ? r -> WeftHooks.pollWhileJoining(raft, r) : server.onPoll,
            request,
            (out, r) -> {
              if (r.accepted()) {
                yieldTo(from);
              }
              out.setPollReply(Frames.write(r, runtime.agreedMillis()));
            });
      }
      case VOTE -> {
        var request = Frames.read(frame.getVote());
        check(from, request.candidate(), request.term());
        if (request.term() > raft.getTerm()) {
          quiescence.onLeaderChanged(runtime.monotonicNanos());
        }
        respond(
            from,
            frame,
            WeftHooks.isJoining(raft) ? r -> WeftHooks.voteWhileJoining(raft, r) : server.onVote,
            request,
            (out, r) -> out.setVoteReply(Frames.write(r, runtime.agreedMillis())));
      }
      case APPEND -> {
        var request = WeftHooks.beyondCommitted(raft, Frames.read(frame.getAppend()));
        check(from, request.leader(), request.term());
        boolean idle = frame.getAppend().getIdle();
        calls.onHeartbeat(from, idle);
        yieldedTerm = -1;
        long leaderMillis = Bounds.count(frame.getAppend().getTimeMillis(), "time");
        if (request.term() >= raft.getTerm()) {
          runtime.heard(leaderMillis);
        }
        respond(
            from,
            frame,
            server.onAppend,
            request,
            (out, r) -> {
              if (r.succeeded()) {
                latency.syncLog(); // acknowledged entries must be durable
              }
              configurations.appended(request, r);
              var reply = Frames.write(r).toBuilder();
              if (r.succeeded()) {
                reply.setToleratedMillis(quiescence.onAppend(runtime.monotonicNanos(), idle));
                extensions.forEach(extension -> extension.onAccepted(frame.getAppend(), reply));
              }
              out.setAppendReply(reply);
            });
      }
      case CONFIGURE -> {
        var request = Frames.read(frame.getConfigure());
        check(from, request.leader(), request.term());
        respond(
            from,
            frame,
            server.onConfigure,
            request,
            (out, r) ->
                out.setConfigureReply(
                    Frames.write((RaftResponse) r).toBuilder().setTerm(raft.getTerm())));
      }
      case INSTALL -> {
        var request = Frames.read(frame.getInstall());
        check(from, request.leader(), request.term());
        respond(
            from,
            frame,
            server.onInstall,
            request,
            (out, r) -> out.setInstallReply(Frames.write((RaftResponse) r)));
      }
      case MEMBERSHIP -> membership(from, frame, frame.getMembership());
      case SUBMIT -> {
        byte[] command = Bounds.bytes(frame.getSubmit().getCommand(), LogCodec.MAX_ENTRY_BYTES);
        var _ =
            proposer
                .propose(command)
                .thenAccept(reply -> reply(from, frame, Frame.newBuilder().setSubmitReply(reply)));
      }
      case PROBE -> {
        var probed = ProbeReply.newBuilder().setSyncMillis(latency.syncMillis());
        reply(from, frame, Frame.newBuilder().setProbeReply(probed));
      }
      case POLL_REPLY,
          PROBE_REPLY,
          VOTE_REPLY,
          APPEND_REPLY,
          CONFIGURE_REPLY,
          INSTALL_REPLY,
          MEMBERSHIP_REPLY,
          SUBMIT_REPLY,
          FAILURE -> {
        if (!calls.onResponse(from, frame)) {
          resetBackoff(from);
          throw new IllegalArgumentException("unexpected response");
        }
      }
      case BODY_NOT_SET -> throw new IllegalArgumentException("an empty frame");
    }
  }

  /**
   * If latency exceeds the spread of election timers, all followers would campaign and split the
   * vote. So concurrent pre-votes yield to the lowest ID, for a limited time in case it cannot win.
   */
  private void yieldTo(MemberId poller) {
    if (poller.id().compareTo(raft.getCluster().getMember().memberId().id()) >= 0) {
      return;
    }
    long nowNanos = runtime.monotonicNanos();
    if (yieldedTerm != raft.getTerm()) {
      yieldedTerm = raft.getTerm();
      yieldedNanos = nowNanos;
    }
    if ((nowNanos - yieldedNanos) / 1_000_000 < 2 * calls.maxTimeoutMillis()) {
      calls.abandonPolls();
    }
  }

  private void check(MemberId from, MemberId named, long term) {
    if (!Frames.sameMember(named, from)) {
      throw new IllegalArgumentException(from + " claims to be " + named);
    }
    // A node that has not joined yet knows no term to compare with.
    if (raft.getTerm() > 0 && term > raft.getTerm() + MAX_TERM_JUMP) {
      throw new IllegalArgumentException("term " + term + " is far ahead of " + raft.getTerm());
    }
  }

  /** A change may be requested by its subject, or forwarded by a member. */
  private void membership(MemberId from, Frame frame, MembershipCall call) {
    RaftMember member = Members.read(call.getMember());
    if (!Frames.sameMember(member.memberId(), from) && raft.getCluster().getMember(from) == null) {
      throw new IllegalArgumentException(
          from + " is not a member and sent a request for another node");
    }
    resetBackoff(member.memberId());
    switch (call.getChange()) {
      case JOIN -> {
        // New members must be promotable, so that a removed voter cannot simply return.
        boolean known = raft.getCluster().getMember(member.memberId()) != null;
        if (!known && member.getType() != RaftMember.Type.PROMOTABLE) {
          throw new IllegalArgumentException(member.memberId() + " was removed");
        }
        respond(
            from,
            frame,
            server.onJoin,
            JoinRequest.builder().withMember(member).build(),
            Receiver::membershipReply);
      }
      case LEAVE ->
          respond(from, frame, departures::leave, call, Frame.Builder::setMembershipReply);
      case RECONFIGURE ->
          respond(
              from,
              frame,
              server.onReconfigure,
              ReconfigureRequest.builder()
                  .withMember(member)
                  .withIndex(Bounds.count(call.getIndex(), "index"))
                  .withTerm(configurationTerm(call))
                  .build(),
              Receiver::membershipReply);
      case CHANGE_UNSPECIFIED, UNRECOGNIZED ->
          throw new IllegalArgumentException("unknown membership change");
    }
  }

  /**
   * Identifies the configuration by index alone. A leader announces a configuration under its
   * current term but checks requests against the original term, so it would otherwise reject them
   * forever.
   */
  private long configurationTerm(MembershipCall call) {
    Configuration ours = raft.getCluster().getConfiguration();
    return ours != null && ours.index() == call.getIndex()
        ? ours.term()
        : Bounds.term(call.getTerm());
  }

  private static void membershipReply(Frame.Builder out, ConfigurationResponse response) {
    out.setMembershipReply(Frames.writeMembership(response));
  }

  private <Q, R> void respond(
      MemberId from,
      Frame call,
      @Nullable Function<Q, CompletableFuture<R>> handler,
      Q request,
      BiConsumer<Frame.Builder, ? super R> write) {
    if (handler == null) {
      reply(from, call, failure());
      return;
    }
    var _ =
        handler
            .apply(request)
            .whenComplete((response, error) -> {
              Frame.Builder out = Frame.newBuilder();
              if (error == null) {
                write.accept(out, response);
                reply(from, call, out);
              } else {
                runtime.check(error);
                reply(from, call, failure());
              }
            });
  }

  private static Frame.Builder failure() {
    return Frame.newBuilder().setFailure(PlainReply.getDefaultInstance());
  }

  private void reply(MemberId to, Frame call, Frame.Builder response) {
    send.accept(to, response.setVersion(Calls.VERSION).setCall(call.getCall()).build());
  }
}
