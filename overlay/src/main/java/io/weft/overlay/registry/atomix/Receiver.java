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
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes what other voters send. Everything is checked before Atomix sees it: the shape, the
 * numbers, and that a message's member is the one whose certificate the link showed (INV-SEC-4).
 * What fails a check is dropped and counted.
 */
final class Receiver {
  /**
   * How far a message's term may be ahead of ours. A single vote moves a term by one; a peer that
   * skips millions wants to use the terms up.
   */
  static final long MAX_TERM_JUMP = 1L << 20;

  private static final Logger LOG = LoggerFactory.getLogger(Receiver.class);

  private final RaftContext raft;
  private final Configurations configurations;
  private final ServerOnlyProtocol server;
  private final Calls calls;
  private final Proposer proposer;
  private final Departures departures;
  private final GuardedRuntime runtime;
  private final BiConsumer<MemberId, Frame> send;
  private long refused;

  /** When this voter first gave way, since it last heard a leader; no term when it has not. */
  private long gaveWayInTerm = -1;

  private long gaveWayNanos;

  Receiver(
      RaftContext raft,
      Configurations configurations,
      ServerOnlyProtocol server,
      Calls calls,
      Proposer proposer,
      Departures departures,
      GuardedRuntime runtime,
      BiConsumer<MemberId, Frame> send) {
    this.raft = raft;
    this.configurations = configurations;
    this.server = server;
    this.calls = calls;
    this.proposer = proposer;
    this.departures = departures;
    this.runtime = runtime;
    this.send = send;
  }

  /** How many messages were dropped. */
  long refused() {
    return refused;
  }

  /**
   * Whether the message was good.
   *
   * @param outside it comes from nobody who votes or is to vote, as far as is known: good is its
   *     wish to be taken out, and all of it if it votes by what is committed here
   */
  boolean receive(MemberId from, byte[] message, boolean outside) {
    try {
      Frame frame = Frame.parseFrom(message);
      if (frame.getVersion() != Calls.VERSION) {
        throw new IllegalArgumentException("version " + frame.getVersion());
      }
      if (outside && !wantsOut(from, frame) && !configurations.committedHave(from)) {
        throw new IllegalArgumentException(from + " is not a voter");
      }
      handle(from, frame);
      return true;
    } catch (InvalidProtocolBufferException | IllegalArgumentException | NullPointerException e) {
      // NullPointerException: Atomix's builders complain so of what is missing.
      refused++;
      LOG.debug("dropped a message from {}", from, e);
      return false;
    }
  }

  private static boolean wantsOut(MemberId from, Frame frame) {
    MembershipCall call = frame.getMembership();
    return frame.getBodyCase() == Frame.BodyCase.MEMBERSHIP
        && call.getChange() == MembershipCall.Change.LEAVE
        && Frames.sameMember(Members.read(call.getMember()).memberId(), from);
  }

  /**
   * Atomix waits ever longer for a member that gave no answer, up to a minute. There is news of it
   * now: its link is up, its answer comes late, or it asks to be a member, or to be one no more.
   */
  void heardOf(MemberId member) {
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
        answer(
            from,
            frame,
            WeftHooks.isJoining(raft) ? r -> WeftHooks.pollWhileJoining(raft, r) : server.onPoll,
            request,
            (out, r) -> {
              if (r.accepted()) {
                giveWayTo(from);
              }
              out.setPollReply(Frames.write(r, runtime.agreedMillis()));
            });
      }
      case VOTE -> {
        var request = Frames.read(frame.getVote());
        check(from, request.candidate(), request.term());
        answer(
            from,
            frame,
            WeftHooks.isJoining(raft) ? r -> WeftHooks.voteWhileJoining(raft, r) : server.onVote,
            request,
            (out, r) -> out.setVoteReply(Frames.write(r, runtime.agreedMillis())));
      }
      case APPEND -> {
        var request = WeftHooks.beyondCommitted(raft, Frames.read(frame.getAppend()));
        check(from, request.leader(), request.term());
        calls.leaderIsHeard(from);
        gaveWayInTerm = -1;
        long leaderMillis = Bounds.count(frame.getAppend().getTimeMillis(), "time");
        // 0: a voter that does not say it yet.
        if (leaderMillis > 0 && request.term() >= raft.getTerm()) {
          runtime.heard(leaderMillis);
        }
        answer(
            from,
            frame,
            server.onAppend,
            request,
            (out, r) -> {
              if (r.succeeded()) {
                raft.getLogWriter().flush(); // the leader counts on what is answered for
              }
              configurations.appended(request, r);
              out.setAppendReply(Frames.write(r));
            });
      }
      case CONFIGURE -> {
        var request = Frames.read(frame.getConfigure());
        check(from, request.leader(), request.term());
        answer(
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
        answer(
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
      case POLL_REPLY,
          VOTE_REPLY,
          APPEND_REPLY,
          CONFIGURE_REPLY,
          INSTALL_REPLY,
          MEMBERSHIP_REPLY,
          SUBMIT_REPLY,
          FAILURE -> {
        if (!calls.answered(from, frame)) {
          heardOf(from);
          throw new IllegalArgumentException("unexpected response");
        }
      }
      case BODY_NOT_SET -> throw new IllegalArgumentException("an empty frame");
    }
  }

  /**
   * Where answers take longer than followers' timers differ, all would stand at once and split the
   * vote. Of those whose polls cross, the first by its id stands; for a time, as it may be one that
   * cannot win.
   */
  private void giveWayTo(MemberId poller) {
    if (poller.id().compareTo(raft.getCluster().getMember().memberId().id()) >= 0) {
      return;
    }
    long nowNanos = runtime.monotonicNanos();
    if (gaveWayInTerm != raft.getTerm()) {
      gaveWayInTerm = raft.getTerm();
      gaveWayNanos = nowNanos;
    }
    if ((nowNanos - gaveWayNanos) / 1_000_000 < 2 * calls.longestTimeoutMillis()) {
      calls.giveUpPolls();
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

  /** Who may ask for a change: the member itself, or a member that passes the wish on. */
  private void membership(MemberId from, Frame frame, MembershipCall call) {
    RaftMember member = Members.read(call.getMember());
    if (!Frames.sameMember(member.memberId(), from) && raft.getCluster().getMember(from) == null) {
      throw new IllegalArgumentException(
          from + " is not a member and sent a request for another node");
    }
    heardOf(member.memberId());
    switch (call.getChange()) {
      case JOIN -> {
        // Only as one that is yet to be promoted: a voter that was removed cannot slip back in.
        boolean known = raft.getCluster().getMember(member.memberId()) != null;
        if (!known && member.getType() != RaftMember.Type.PROMOTABLE) {
          throw new IllegalArgumentException(member.memberId() + " was removed");
        }
        answer(
            from,
            frame,
            server.onJoin,
            JoinRequest.builder().withMember(member).build(),
            Receiver::membershipReply);
      }
      case LEAVE -> answer(from, frame, departures::leave, call, Frame.Builder::setMembershipReply);
      case RECONFIGURE ->
          answer(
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
   * The term of the configuration that a wish to reconfigure goes by. A leader tells others its
   * configuration under its own term, but compares wishes with the term that the configuration is
   * from: a member that was told by a leader who did not make it himself would be refused for ever.
   * The index says by itself which configuration is meant.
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

  private <Q, R> void answer(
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
            .whenComplete(
                (response, error) -> {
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

  private void reply(MemberId to, Frame call, Frame.Builder answer) {
    send.accept(to, answer.setVersion(Calls.VERSION).setCall(call.getCall()).build());
  }
}
