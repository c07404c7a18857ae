package io.weft.vxlan.policy;

/**
 * Packet mark bits that carry facts between the bridge and inet families. They avoid the defaults
 * of kube-proxy, CNI portmap, Calico, Cilium and Tailscale.
 */
final class Marks {
  /** A reply or a related error. Without nf_conntrack_bridge, only inet rules can see that. */
  static final int REPLY = 0x1000;

  /** From a port of Docker's gateway bridge whose container is known. */
  static final int KNOWN_GATEWAY = 0x20;

  private Marks() {}
}
