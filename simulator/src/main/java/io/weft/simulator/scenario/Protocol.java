package io.weft.simulator.scenario;

/** A transport protocol between hosts. */
public enum Protocol {
  /** Gossip datagrams. */
  UDP,
  /** Links. */
  TCP,
  /** Tunnels over IP protocol 50. */
  ESP
}
