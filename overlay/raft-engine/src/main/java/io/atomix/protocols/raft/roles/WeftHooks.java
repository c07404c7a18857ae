package io.atomix.protocols.raft.roles;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftError;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.cluster.impl.DefaultRaftMember;
import io.atomix.protocols.raft.cluster.impl.RaftClusterContext;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.ConfigureRequest;
import io.atomix.protocols.raft.protocol.ConfigureResponse;
import io.atomix.protocols.raft.protocol.PollRequest;
import io.atomix.protocols.raft.protocol.PollResponse;
import io.atomix.protocols.raft.protocol.QueryRequest;
import io.atomix.protocols.raft.protocol.QueryResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;
import io.atomix.protocols.raft.storage.log.entry.RaftLogEntry;
import io.atomix.protocols.raft.storage.system.Configuration;
import io.atomix.storage.journal.Indexed;
import io.weft.raft.RaftRuntime;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The code called by the patches in {@code io.weft.raft.patch}. It is in this package to access the
 * leader's appender.
 */
public final class WeftHooks {
  private WeftHooks() {}

  /** Sends an immediate heartbeat, which carries the commit index, if this node leads. */
  public static void heartbeat(RaftContext raft) {
    if (raft.getRaftRole() instanceof LeaderRole leader) {
      var _ = appenderOf(leader).appendEntries();
    }
  }

  /** Restarts a follower's election timer with the current timeout. */
  public static void awaitLeaderAnew(RaftContext raft) {
    if (raft.getRaftRole() instanceof FollowerRole follower) {
      invoke(follower, "resetHeartbeatTimeout");
    }
  }

  /** Starts or stops a leader's heartbeat timer. */
  public static void periodicHeartbeats(RaftContext raft, boolean on) {
    if (raft.getRaftRole() instanceof LeaderRole leader) {
      invoke(leader, "cancelAppendTimer");
      if (on) {
        invoke(leader, "startAppendTimer");
      }
    }
  }

  /** Sends each follower one heartbeat; {@link #heartbeat} takes two round trips or more. */
  public static void singleHeartbeat(RaftContext raft) {
    if (raft.getRaftRole() instanceof LeaderRole leader) {
      raft.getCluster().getRemoteMemberStates().forEach(appenderOf(leader)::appendEntries);
    }
  }

  private static void invoke(RaftRole role, String name) {
    try {
      Method method = role.getClass().getDeclaredMethod(name);
      method.setAccessible(true);
      method.invoke(role);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this is not the Atomix that Weft is built for", e);
    }
  }

  private static LeaderAppender appenderOf(LeaderRole leader) {
    try {
      Field appender = LeaderRole.class.getDeclaredField("appender");
      appender.setAccessible(true);
      return (LeaderAppender) appender.get(leader);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this is not the Atomix that Weft is built for", e);
    }
  }

  /**
   * Patch 1: a leader or candidate steps down on a configure request with a higher term.
   *
   * @return the response, or null if the current role should handle the request
   */
  public static @Nullable CompletableFuture<ConfigureResponse> stepDown(
      RaftContext raft, ConfigureRequest request) {
    raft.checkThread();
    boolean leading = raft.getRole() == RaftServer.Role.LEADER;
    if (request.term() < raft.getTerm()) {
      return null; // patch 4 rejects it
    }
    if (request.term() == raft.getTerm() && leading) {
      return CompletableFuture.completedFuture(refusal()); // there can be no other leader
    }
    raft.setTerm(request.term());
    raft.transition(RaftServer.Role.FOLLOWER);
    return raft.getRaftRole().onConfigure(request);
  }

  /** Patch 4: returns a refusal for a stale term, otherwise null. */
  public static @Nullable CompletableFuture<ConfigureResponse> refuseStale(
      RaftContext raft, ConfigureRequest request) {
    return request.term() < raft.getTerm() ? CompletableFuture.completedFuture(refusal()) : null;
  }

  private static ConfigureResponse refusal() {
    return ConfigureResponse.builder()
        .withStatus(RaftResponse.Status.ERROR)
        .withError(RaftError.Type.ILLEGAL_MEMBER_STATE)
        .build();
  }

  /** Patch 3: defers a query until the leader's first entry is applied; null if it already is. */
  @SuppressWarnings("ReferenceEquality")
  static @Nullable CompletableFuture<QueryResponse> awaitFirstEntry(
      RaftRole leader, RaftContext raft, LeaderAppender appender, QueryRequest request) {
    long first = appender.getIndex();
    if (raft.getLastApplied() >= first) {
      return null;
    }
    CompletableFuture<QueryResponse> answer = new CompletableFuture<>();
    var _ =
        appender
            .appendEntries(first)
            .thenCompose(index ->
                raft.getLastApplied() >= first
                    ? CompletableFuture.completedFuture(null)
                    : raft.getServiceManager().<Object>apply(first))
            .thenComposeAsync(
                applied ->
                    raft.getRaftRole() == leader
                        ? leader.onQuery(request)
                        : CompletableFuture.failedFuture(new IllegalStateException("not leader")),
                raft.getThreadContext())
            .whenComplete((response, error) -> {
              if (error == null) {
                answer.complete(response);
              } else {
                answer.complete(
                    QueryResponse.builder()
                        .withStatus(RaftResponse.Status.ERROR)
                        .withError(RaftError.Type.QUERY_FAILURE, "leadership was lost")
                        .build());
              }
            });
    return answer;
  }

  /** Patch 21: a monotonic clock. It is never negative, because Atomix takes zero for "never". */
  public static long monotonicMillis() {
    return RaftRuntime.nanoTime() / 1_000_000 - Long.MIN_VALUE / 1_000_000;
  }

  /** Whether this node is catching up to become a voter. */
  public static boolean isJoining(RaftContext raft) {
    return switch (raft.getRole()) {
      case PASSIVE, PROMOTABLE -> true;
      case INACTIVE, FOLLOWER, CANDIDATE, LEADER -> false;
    };
  }

  /**
   * Lets a joining node vote (Raft paper, section 6). The candidate may have a newer configuration
   * whose quorum needs it.
   */
  public static CompletableFuture<VoteResponse> voteWhileJoining(
      RaftContext raft, VoteRequest request) {
    return CompletableFuture.completedFuture(new Joiner(raft).vote(request));
  }

  /** The same for a pre-vote. */
  public static CompletableFuture<PollResponse> pollWhileJoining(
      RaftContext raft, PollRequest request) {
    return CompletableFuture.completedFuture(new Joiner(raft).poll(request));
  }

  /** Votes like a follower, but never campaigns. */
  private static final class Joiner extends ActiveRole {
    Joiner(RaftContext raft) {
      super(raft);
    }

    @Override
    public RaftServer.Role role() {
      return raft.getRole();
    }

    VoteResponse vote(VoteRequest request) {
      follow(request.term());
      return handleVote(request);
    }

    /** Adopts the term first, since the candidate ignores responses from other terms. */
    PollResponse poll(PollRequest request) {
      follow(request.term());
      return handlePoll(request);
    }

    private void follow(long term) {
      if (term > raft.getTerm()) {
        raft.setTerm(term); // clears the leader and vote
      }
    }
  }

  /**
   * Patch 12: the quorum size. Callers always count this server, so add one if it has been removed.
   */
  public static int quorum(RaftClusterContext cluster) {
    int others = cluster.getActiveMemberStates().size();
    Configuration configuration = cluster.getConfiguration();
    boolean counts = configuration == null || configuration.members().contains(cluster.getMember());
    return counts ? (others + 1) / 2 + 1 : others / 2 + 2;
  }

  /** Patch 14: looks up a candidate, using a placeholder for an unknown one. */
  public static DefaultRaftMember candidate(RaftClusterContext cluster, MemberId id) {
    DefaultRaftMember known = cluster.getMember(id);
    return known != null || id == null
        ? known
        : new DefaultRaftMember(id, RaftMember.Type.ACTIVE, Instant.EPOCH);
  }

  /** Patch 15: whether a candidate's log is behind the one that this server discarded. */
  static boolean hadMore(RaftContext raft, long lastIndex, long lastTerm) {
    return raft.getMetaStore().hadMoreThan(lastIndex, lastTerm);
  }

  /** Patch 18: whether the local log is still behind the one that this server discarded. */
  public static boolean lacksForgotten(RaftContext raft) {
    Indexed<RaftLogEntry> last = raft.getLogWriter().getLastEntry();
    return last == null ? hadMore(raft, 0, 0) : hadMore(raft, last.index(), last.entry().term());
  }

  /**
   * Patch 13: returns the current configuration, or null if one with a later term but no higher
   * index overrides it. Also overwrites it on disk: Atomix stores only committed configurations
   * with a higher index, so a restart would restore it.
   */
  public static @Nullable Configuration unlessOverruled(
      RaftClusterContext cluster, Configuration received) {
    Configuration known = cluster.getConfiguration();
    if (!overrules(received, known)) {
      return known;
    }
    RaftContext raft = cluster.getContext();
    boolean written = raft.getCommitIndex() >= received.index(); // Atomix will store it
    if (!written && overrules(received, raft.getMetaStore().loadConfiguration())) {
      raft.getMetaStore().storeConfiguration(received);
    }
    return null;
  }

  private static boolean overrules(Configuration received, @Nullable Configuration other) {
    return other != null && received.term() > other.term() && received.index() <= other.index();
  }

  /**
   * Strips the committed prefix from an append. All leaders agree on it, and it may exist here only
   * as a snapshot, so it is not compared.
   */
  public static AppendRequest beyondCommitted(RaftContext raft, AppendRequest request) {
    long committed = raft.getLog().committed();
    long known = committed - request.prevLogIndex();
    if (known < 0 || committed == 0) {
      return request;
    }
    List<RaftLogEntry> entries = request.entries();
    return AppendRequest.builder()
        .withTerm(request.term())
        .withLeader(request.leader())
        .withPrevLogIndex(committed)
        .withPrevLogTerm(0) // need not be compared
        .withEntries(entries.subList((int) Math.min(known, entries.size()), entries.size()))
        .withCommitIndex(request.commitIndex())
        .build();
  }
}
