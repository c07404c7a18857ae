package io.weft.overlay.agent.links;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.link.LinkInput;
import io.weft.overlay.agent.control.HostContext;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** The dials to seeds, whose peers are unknown until they answer. */
final class SeedDials {
  /** The newest dial of a seed, and why the one before it failed. */
  private record Dial(long linkId, String lastCause) {}

  private final HostContext context;
  private final TreeMap<PeerAddress, Dial> dials = new TreeMap<>();

  /** Where peers answered, unless they are known to advertise that address. */
  private final TreeMap<NodeId, PeerAddress> answeredAt = new TreeMap<>();

  /** The peers in {@link #answeredAt} whose latest dial went to that address. */
  private final TreeSet<NodeId> redialled = new TreeSet<>();

  SeedDials(HostContext context) {
    this.context = context;
  }

  void dialling(long linkId, PeerAddress seed) {
    dials.compute(seed, (_, before) -> new Dial(linkId, before == null ? "" : before.lastCause()));
  }

  void answered(LinkInput.Dialed link) {
    find(link.linkId())
        .map(Map.Entry::getKey)
        .ifPresentOrElse(
            seed -> {
              dials.remove(seed);
              answeredAt.put(link.peer(), seed);
            },
            () -> {
              if (!redialled.remove(link.peer())) {
                answeredAt.remove(link.peer());
              }
            });
  }

  /** A seed is in no list of peers, so each new cause of failure is reported as an event. */
  void failed(LinkInput.DialFailed failed) {
    find(failed.linkId())
        .filter(dial -> !dial.getValue().lastCause().equals(failed.cause()))
        .ifPresent(dial -> {
          dial.setValue(new Dial(failed.linkId(), failed.cause()));
          context.event("seed-failed", dial.getKey().toString(), failed.cause());
        });
  }

  void advertised(NodeId peer, PeerAddress address) {
    answeredAt.remove(peer, address);
  }

  List<NodeId> responders() {
    return List.copyOf(answeredAt.keySet());
  }

  Optional<PeerAddress> answeredAt(NodeId peer) {
    return Optional.ofNullable(answeredAt.get(peer));
  }

  PeerAddress address(NodeId peer, PeerAddress advertised) {
    return answeredAt.getOrDefault(peer, advertised);
  }

  /**
   * Alternates between where the peer answered and where it says it is, since it may have moved.
   */
  PeerAddress nextDial(NodeId peer, PeerAddress advertised) {
    if (redialled.remove(peer) || !answeredAt.containsKey(peer)) {
      return advertised;
    }
    redialled.add(peer);
    return address(peer, advertised);
  }

  private Optional<Map.Entry<PeerAddress, Dial>> find(long linkId) {
    return dials.entrySet().stream().filter(e -> e.getValue().linkId() == linkId).findAny();
  }
}
