package io.weft.hostnet.bandwidth;

import io.weft.linux.tc.Classifier;
import io.weft.linux.tc.Classifier.Match;
import io.weft.linux.tc.QueueKind;
import java.util.List;
import java.util.stream.Stream;

/** The queues that share a limit equally on a kernel without fq_codel. */
enum TrafficClass {
  /** DNS over UDP, and frames that are not IP, such as ARP. */
  LOOKUPS(1),
  /** Packets below 512 bytes: handshakes, acknowledgements, pings and short messages. */
  SMALL(2),
  TCP(3),
  /** The rest, with all fragments: the receiver drops a datagram whose parts arrive far apart. */
  OTHER(4);

  private static final int PROTOCOL_TCP = 6;
  private static final int PROTOCOL_UDP = 17;
  private static final int PROTOCOL_FRAGMENT = 44;
  private static final int FRAGMENT_BITS = 0x3fff;
  private static final int DNS_PORT = 53;
  private static final int LENGTHS_FROM_512 = 0xfe00;

  /** The first match decides. */
  static final List<Classifier> CLASSIFIERS = Stream.concat(ipv4(), ipv6()).toList();

  private final int minor;

  TrafficClass(int minor) {
    this.minor = minor;
  }

  int minor() {
    return minor;
  }

  /** TCP fills any queue, so it gets the short one. */
  QueueKind queue(Budget budget) {
    return new QueueKind.Fifo(this == TCP ? budget.bucket().queueBytes() : budget.backlogBytes());
  }

  private static Stream<Classifier> ipv4() {
    Match whole = new Match(4, FRAGMENT_BITS, 0);
    Match udp = new Match(8, 0xff_0000, PROTOCOL_UDP << 16);
    return Stream.of(
        LOOKUPS.when(false, whole, udp, new Match(20, 0xffff_0000, DNS_PORT << 16)),
        LOOKUPS.when(false, whole, udp, new Match(20, 0xffff, DNS_PORT)),
        SMALL.when(false, whole, new Match(0, LENGTHS_FROM_512, 0)),
        TCP.when(false, whole, new Match(8, 0xff_0000, PROTOCOL_TCP << 16)),
        OTHER.when(false));
  }

  private static Stream<Classifier> ipv6() {
    return Stream.of(
        OTHER.when(true, nextHeader(PROTOCOL_FRAGMENT)),
        LOOKUPS.when(true, nextHeader(PROTOCOL_UDP), new Match(40, 0xffff_0000, DNS_PORT << 16)),
        LOOKUPS.when(true, nextHeader(PROTOCOL_UDP), new Match(40, 0xffff, DNS_PORT)),
        SMALL.when(true, new Match(4, LENGTHS_FROM_512 << 16, 0)),
        TCP.when(true, nextHeader(PROTOCOL_TCP)),
        OTHER.when(true));
  }

  private static Match nextHeader(int protocol) {
    return new Match(4, 0xff00, protocol << 8);
  }

  private Classifier when(boolean ipv6, Match... matches) {
    return new Classifier(ipv6, List.of(matches), minor());
  }
}
