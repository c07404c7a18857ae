package io.weft.chaos.underlay;

import java.util.List;

/** A way in which a {@link Shim} disturbs packets. */
public enum Impairment {
  /** Delays all incoming packets by the same time. */
  DELAY("PREROUTING"),
  /** Some of what comes to the host is late, by up to the time, and the rest overtakes it. */
  REORDER("INPUT"),
  /** Some of what the host sends is sent once more, within the time. */
  DUPLICATE("OUTPUT"),
  /** Each datagram that the host sends is sent again after the time, and again in the end. */
  REPLAY("POSTROUTING");

  /**
   * The iptables chain. Each impairment has its own, because a packet released from a queue skips
   * the rest of its chain.
   */
  private final String chain;

  Impairment(String chain) {
    this.chain = chain;
  }

  /**
   * Whether it applies at the sender. Duplicates do, so that they meet every fault on the path;
   * delays there would fill the sender's socket buffer.
   */
  public boolean copies() {
    return this == DUPLICATE || this == REPLAY;
  }

  /** The packets that it concerns, for iptables; of IPsec's only the encrypted form. */
  String match() {
    return chain
        + (this == REPLAY ? " ! -p tcp" : "")
        + (copies() ? " -o eth0 -m policy --dir out" : " -i eth0 -m policy --dir in")
        + " --pol none";
  }

  /** The number of its queue. */
  int queue() {
    return List.of(values()).indexOf(this);
  }
}
