package io.weft.overlay.agent.links;

import com.google.protobuf.ByteString;
import io.weft.gossip.link.LinkInput;
import io.weft.overlay.agent.proto.Hello;
import io.weft.overlay.agent.proto.Move;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Keeps a moved host's old machine from displacing the links of its new one. */
public final class InstanceFence {
  private final NodeId self;
  private final TreeMap<NodeId, Move> moves = new TreeMap<>();

  /** Links that wait for the hello. That of a moved host identifies the instance. */
  private final TreeMap<Long, LinkInput> held = new TreeMap<>();

  InstanceFence(NodeId self) {
    this.self = self;
  }

  /** Records a host's latest move. */
  public void moved(NodeId host, Move move) {
    moves.put(host, move);
  }

  /** The highest instance epoch that the host has presented. */
  public long epoch(NodeId host) {
    return moves.getOrDefault(host, Move.getDefaultInstance()).getEpoch();
  }

  /** Whether the host has moved away from this address. */
  public boolean hasLeft(NodeId host, InetAddress address) {
    Move move = moves.get(host);
    return move != null && move.getFormerIp().equals(ByteString.copyFrom(address.getAddress()));
  }

  Hello.Builder hello(NodeId peer) {
    Hello.Builder hello = Hello.newBuilder();
    Optional.ofNullable(moves.get(self)).ifPresent(hello::setSenderMove);
    Optional.ofNullable(moves.get(peer)).ifPresent(hello::setReceiverMove);
    return hello;
  }

  /** Returns the input to pass to the link core; null if it is held back. */
  @Nullable LinkInput filter(LinkInput input) {
    switch (input) {
      case LinkInput.Dialed d when moves.containsKey(d.peer()) -> held.put(d.linkId(), d);
      case LinkInput.Accepted a when moves.containsKey(a.peer()) -> held.put(a.linkId(), a);
      case LinkInput.Closed c -> {
        return release(c.linkId()) instanceof LinkInput.Dialed
            ? new LinkInput.DialFailed(c.linkId(), c.cause())
            : c;
      }
      default -> {
        return input;
      }
    }
    return null;
  }

  void hold(LinkInput.Dialed dialed) {
    held.put(dialed.linkId(), dialed);
  }

  @Nullable LinkInput release(long linkId) {
    return held.remove(linkId);
  }
}
