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
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What the mended roles call. Weft's own code; it stands in this package because a leader's
 * appender is visible only here. Which mend calls what is said in io.weft.raft.mend.
 */
public final class WeftHooks {
  private WeftHooks() {}

  /** A leader sends a heartbeat now, which tells its followers what is committed. */
  public static void heartbeat(RaftContext raft) {
    if (raft.getRaftRole() instanceof LeaderRole leader) {
      var _ = appenderOf(leader).appendEntries();
    }
  }

  /** A follower's time to hear of a leader begins anew, by the election timeout as it is now. */
  public static void awaitLeaderAnew(RaftContext raft) {
    if (raft.getRaftRole() instanceof FollowerRole follower) {
      try {
        Method reset = FollowerRole.class.getDeclaredMethod("resetHeartbeatTimeout");
        reset.setAccessible(true);
        reset.invoke(follower);
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("this is not the Atomix that Weft is built for", e);
      }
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
   * Mend 1: on a leader or candidate, a configure request of a higher term makes it a follower, and
   * the follower handles the request.
   *
   * @return the follower's answer, or null when the role is to handle the request itself
   */
  public static @Nullable CompletableFuture<ConfigureResponse> stepDown(
      RaftContext raft, ConfigureRequest request) {
    raft.checkThread();
    boolean leading = raft.getRole() == RaftServer.Role.LEADER;
    if (request.term() < raft.getTerm()) {
      return null; // mend 4 refuses it
    }
    if (request.term() == raft.getTerm() && leading) {
      return CompletableFuture.completedFuture(refusal()); // there can be no other leader
    }
    raft.setTerm(request.term());
    raft.transition(RaftServer.Role.FOLLOWER);
    return raft.getRaftRole().onConfigure(request);
  }

  /** Mend 4: the refusal of a request whose term is over, or null when it is not. */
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

  /**
   * Mend 3: the answer to a query that has to wait until this leader's first entry is applied, or
   * null when it need not wait.
   */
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
            .thenCompose(
                index ->
                    raft.getLastApplied() >= first
                        ? CompletableFuture.completedFuture(null)
                        : raft.getServiceManager().<Object>apply(first))
            .thenComposeAsync(
                applied ->
                    raft.getRaftRole() == leader
                        ? leader.onQuery(request)
                        : CompletableFuture.failedFuture(new IllegalStateException("not leader")),
                raft.getThreadContext())
            .whenComplete(
                (response, error) -> {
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

  /** Whether this node is about to become a voter, as far as it knows. */
  public static boolean isJoining(RaftContext raft) {
    return switch (raft.getRole()) {
      case PASSIVE, PROMOTABLE -> true;
      case INACTIVE, FOLLOWER, CANDIDATE, LEADER -> false;
    };
  }

  /**
   * A node that is about to become a voter answers candidates, as any server does by the Raft
   * paper's section 6: the configuration that counts it in may be known only to the one who asks,
   * and there may be no majority without its vote.
   */
  public static CompletableFuture<VoteResponse> voteWhileJoining(
      RaftContext raft, VoteRequest request) {
    return CompletableFuture.completedFuture(new Joiner(raft).vote(request));
  }

  /** The same for the question that comes before a vote. */
  public static CompletableFuture<PollResponse> pollWhileJoining(
      RaftContext raft, PollRequest request) {
    return CompletableFuture.completedFuture(new Joiner(raft).poll(request));
  }

  /** Votes like a follower, and is none: it never stands for election itself. */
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

    /** An answer of another term than the one that asks counts for nothing. */
    PollResponse poll(PollRequest request) {
      follow(request.term());
      return handlePoll(request);
    }

    private void follow(long term) {
      if (term > raft.getTerm()) {
        raft.setTerm(term); // no leader and no vote is known of it yet
      }
    }
  }

  /**
   * Mend 12: how many make a majority, this server counted in by whoever asks. One that is not in
   * the configuration any more makes one more of it, so that the rest is a majority by itself.
   */
  public static int quorum(RaftClusterContext cluster) {
    int others = cluster.getActiveMemberStates().size();
    Configuration configuration = cluster.getConfiguration();
    boolean counts = configuration == null || configuration.members().contains(cluster.getMember());
    return counts ? (others + 1) / 2 + 1 : others / 2 + 2;
  }

  /** Mend 14: whoever gets a vote, as a member; one that is in no configuration here is made up. */
  public static DefaultRaftMember candidate(RaftClusterContext cluster, MemberId id) {
    DefaultRaftMember known = cluster.getMember(id);
    return known != null || id == null
        ? known
        : new DefaultRaftMember(id, RaftMember.Type.ACTIVE, Instant.EPOCH);
  }

  /** Mend 15: whether a candidate whose log ends there lacks what this server had and forgot. */
  static boolean hadMore(RaftContext raft, long lastIndex, long lastTerm) {
    return raft.getMetaStore().hadMoreThan(lastIndex, lastTerm);
  }

  /** Mend 18: whether the log here ends before one that this server had and forgot. */
  public static boolean lacksForgotten(RaftContext raft) {
    Indexed<RaftLogEntry> last = raft.getLogWriter().getLastEntry();
    return last == null ? hadMore(raft, 0, 0) : hadMore(raft, last.index(), last.entry().term());
  }

  /**
   * Mend 13: the known configuration, or null when it has to give way to one of a later term,
   * though that one's index is not above it. On the disk it gives way at once: Atomix writes only
   * what is committed, and only over a lower index, so that it would be back after a restart.
   */
  public static @Nullable Configuration unlessOverruled(
      RaftClusterContext cluster, Configuration told) {
    Configuration known = cluster.getConfiguration();
    if (!overrules(told, known)) {
      return known;
    }
    RaftContext raft = cluster.getContext();
    boolean written = raft.getCommitIndex() >= told.index(); // by Atomix, in a moment
    if (!written && overrules(told, raft.getMetaStore().loadConfiguration())) {
      raft.getMetaStore().storeConfiguration(told);
    }
    return null;
  }

  private static boolean overrules(Configuration told, @Nullable Configuration other) {
    return other != null && told.term() > other.term() && told.index() <= other.index();
  }

  /**
   * An append as a follower can take it. Up to the last entry that this one knows to be committed
   * the logs of all leaders are the same, and here that part may be in a snapshot only: so nothing
   * is compared there, and what the leader sends of it is left out.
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
