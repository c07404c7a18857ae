package io.weft.overlay.agent.paths;

import io.weft.collect.BoundedMap;
import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.paths.proto.CandidateOffer;
import java.net.InetAddress;
import java.util.SequencedMap;

/** The addresses at which peers may reach this host's ESP socket, besides the advertised one. */
final class OwnAddresses {
  static final int MAX_OBSERVED = 3;

  private static final long LIFETIME_MILLIS = 30_000;

  private final HostContext context;

  /** This host's addresses as peers observed them, with their expiry times, oldest first. */
  private final SequencedMap<PeerAddress, Long> observed =
      BoundedMap.inInsertionOrder(MAX_OBSERVED);

  private PeerAddress bound;
  private long revision;

  OwnAddresses(HostContext context) {
    this.context = context;
    bound = advertised();
  }

  private PeerAddress advertised() {
    return new PeerAddress(context.options.address().ip(), context.options.espPort());
  }

  void bound(InetAddress ip) {
    bound = new PeerAddress(ip, context.options.espPort());
    revision++;
  }

  /** Records the source address that a peer saw. */
  void observed(PeerAddress address) {
    if (address.equals(bound) || address.equals(advertised())) {
      return;
    }
    observed.values().removeIf(expiry -> expiry <= context.now());
    if (!observed.containsKey(address)) {
      // A randomizing NAT shows every peer another port, which is of no use to the others.
      if (observed.keySet().stream().filter(known -> known.ip().equals(address.ip())).count() > 1) {
        return;
      }
      revision++;
    }
    observed.putLast(address, context.inMillis(LIFETIME_MILLIS));
  }

  /** Increases whenever there is a new address to offer. */
  long revision() {
    return revision;
  }

  CandidateOffer.Builder offer() {
    CandidateOffer.Builder offer = CandidateOffer.newBuilder();
    if (!bound.equals(advertised())) {
      offer.setLocal(ProbeTransport.encode(bound));
    }
    observed.keySet().forEach(address -> offer.addObserved(ProbeTransport.encode(address)));
    return offer;
  }
}
