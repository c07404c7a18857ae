package io.weft.gossip.embed;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.core.GossipCore;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.transport.Transport;
import io.weft.security.identity.NodeId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Runs a {@link RequestCore} on the member's links. A link that has carried requests is kept until
 * its peer leaves, so that later requests need no handshake.
 */
final class RequestLinks implements RequestCore.Effects {
  /** The link on which a member reaches itself. The transport's IDs are positive. */
  private static final long LOOPBACK = 0;

  private final RequestCore core = new RequestCore(this);
  private final GossipCore gossip;
  private final Transport transport;
  private final Consumer<Member> dial;
  private final LongConsumer retired;
  private final Consumer<String> dropped;
  private final Set<NodeId> kept = new TreeSet<>();
  private final Deque<byte[]> loopback = new ArrayDeque<>();

  RequestLinks(
      GossipCore gossip,
      Transport transport,
      Consumer<Member> dial,
      LongConsumer retired,
      Consumer<String> dropped) {
    this.gossip = gossip;
    this.transport = transport;
    this.dial = dial;
    this.retired = retired;
    this.dropped = dropped;
    core.opened(LOOPBACK, gossip.self().id());
    core.activate(LOOPBACK);
  }

  RequestCore core() {
    return core;
  }

  /** Whether requests need the link to this peer. */
  boolean keeps(NodeId peer) {
    return kept.contains(peer);
  }

  void left(NodeId peer) {
    kept.remove(peer);
    core.unreachable(peer, "it has left");
  }

  void receive(long nowNanos, long linkId, NodeId peer, byte[] frame) {
    kept.add(peer);
    core.receive(nowNanos, linkId, frame);
  }

  void flush(long nowNanos) {
    core.flush(nowNanos);
    while (!loopback.isEmpty()) {
      core.receive(nowNanos, LOOPBACK, loopback.removeFirst());
      core.flush(nowNanos);
    }
  }

  @Override
  public boolean connect(NodeId peer) {
    Optional<Member> member = gossip.member(peer).filter(m -> m.state() != MemberState.LEFT);
    if (member.isPresent()) {
      kept.add(peer);
      dial.accept(member.get());
    }
    return member.isPresent();
  }

  @Override
  public void send(long linkId, byte[] frame) {
    if (linkId == LOOPBACK) {
      loopback.addLast(frame);
    } else {
      transport.send(linkId, Channel.REQUEST, frame);
    }
  }

  @Override
  public void retired(long linkId) {
    retired.accept(linkId);
  }

  @Override
  public void close(long linkId) {
    transport.close(linkId);
  }

  @Override
  public void dropped(String cause) {
    dropped.accept(cause);
  }
}
