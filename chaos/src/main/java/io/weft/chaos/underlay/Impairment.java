package io.weft.chaos.underlay;

import java.util.List;

/** A way in which a {@link Shim} disturbs packets. */
public enum Impairment {
  /** Delays all incoming packets by the same time. */
  DELAY("PREROUTING"),
  /** Delays some incoming packets by up to the shim's delay, so that others overtake them. */
  REORDER("INPUT"),
  /** Resends some outgoing packets within the shim's delay. */
  DUPLICATE("OUTPUT"),
  /**
   * Resends each outgoing datagram after the shim's delay, and the oldest again when the shim
   * closes.
   */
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
   * Whether this impairment copies packets, and so applies at the sender. Copies then meet every
   * fault on the path, whereas delays there would fill the sender's socket buffer.
   */
  public boolean copies() {
    return this == DUPLICATE || this == REPLAY;
  }

  /**
   * The iptables chain and match for the affected packets. IPsec traffic matches only in its
   * encrypted form.
   */
  String match() {
    return chain
        + (this == REPLAY ? " ! -p tcp" : "")
        + (copies() ? " -o eth0 -m policy --dir out" : " -i eth0 -m policy --dir in")
        + " --pol none";
  }

  /** This impairment's NFQUEUE number. */
  int queue() {
    return List.of(values()).indexOf(this);
  }
}
