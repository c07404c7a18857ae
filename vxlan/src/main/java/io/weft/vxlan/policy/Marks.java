package io.weft.vxlan.policy;

/**
 * Packet mark bits that carry facts between the bridge and inet families. They avoid the defaults
 * of kube-proxy, CNI portmap, Calico and Tailscale. Cilium's mask (0xFFFF1FFF) covers all that
 * those leave, so a frame loses {@link #REPLY} as it enters a bridge, whoever set it.
 */
public final class Marks {
  /** A reply or a related error. Without nf_conntrack_bridge, only inet rules can see that. */
  public static final int REPLY = 0x1000;

  /** From a port of Docker's gateway bridge whose container is known. */
  static final int KNOWN_GATEWAY = 0x20;

  private Marks() {}
}
