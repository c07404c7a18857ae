package io.weft.overlay.consensus;

import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * One voter's replicated log and state machine. Methods are thread-safe, and only {@link #close}
 * blocks. Futures complete on the engine thread, so their callbacks must only enqueue.
 */
public interface ConsensusEngine extends AutoCloseable {
  /** Size limit for {@link #receive}, which also bounds commands and snapshot chunks. */
  int MAX_MESSAGE_BYTES = 2 << 20;

  /** Size limit for {@link #submit}. */
  int MAX_COMMAND_BYTES = 256 << 10;

  /** Whether there is a log to {@link #restart} from. */
  boolean hasState();

  /** Creates a single-voter cluster. Fails with IllegalStateException if state already exists. */
  CompletableFuture<Void> bootstrap();

  /** Resumes from disk. Fails if there is no state. */
  CompletableFuture<Void> restart();

  /**
   * Joins the given voters, which may include this node. Completes when it has caught up and is a
   * voter. A stopped node that is already a voter resumes from disk.
   */
  CompletableFuture<Void> join(List<NodeId> voters);

  /**
   * Leaves the voters, then stops and discards the log. The last voter can only close. A possible
   * former voter that {@linkplain #hasState has no state} must leave before it joins.
   *
   * @param voters additional nodes to contact, since all known voters may have been replaced
   */
  CompletableFuture<Void> leave(List<NodeId> voters);

  /** Removes a permanently failed voter. Needs a quorum of the configuration that includes it. */
  CompletableFuture<Void> remove(NodeId voter);

  /**
   * Commits a command through the leader.
   *
   * @return the state machine's result. Fails within a bounded time with {@link NoQuorumException},
   *     after which the command may still commit, or with IllegalArgumentException above {@link
   *     #MAX_COMMAND_BYTES}
   */
  CompletableFuture<byte[]> submit(byte[] command);

  /**
   * Delivers a peer's message. Invalid ones are dropped without an exception.
   *
   * @param from the sender, authenticated by the link
   */
  void receive(NodeId from, byte[] message);

  /**
   * Delivers a message from a presumed non-voter. Only its request to leave is accepted, unless the
   * committed configuration includes it.
   */
  void receiveFromOutside(NodeId from, byte[] message);

  /** The link to that node is up. */
  void peerUp(NodeId peer);

  /** The link to that node is down, so pending requests to it fail. */
  void peerDown(NodeId peer);

  /** The failure detector suspects that node. If it votes, heartbeats return to the full rate. */
  void peerSuspected(NodeId peer);

  /** A snapshot of the engine's status. */
  EngineStatus status();

  /**
   * Prepares a planned stop: a leader transfers its role. Completes when another voter leads or
   * none took over in time. Messages must be delivered until then.
   */
  CompletableFuture<Void> handOver();

  /** Stops without leaving, blocking for a bounded time. Acknowledged entries are durable. */
  @Override
  void close();
}
