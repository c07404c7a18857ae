package io.weft.vxlan.kernel;

import io.weft.linux.ip.MacAddress;
import org.jspecify.annotations.Nullable;

/**
 * A veth pair to create.
 *
 * @param name the near end, in this namespace
 * @param alias free text kept with the near end
 * @param mtu octets, both ends
 * @param peerName the far end
 * @param peerMac its Ethernet address; null for a random one
 * @param peerNamespaceFd open file descriptor of the far end's namespace; -1 for this one
 * @param peerGsoBytes the far end's largest GSO frame; 0 for the kernel's default
 */
public record VethSpec(
    String name,
    String alias,
    int mtu,
    String peerName,
    @Nullable MacAddress peerMac,
    int peerNamespaceFd,
    int peerGsoBytes) {

  /** The far end stays in this namespace. */
  public static final int SAME_NAMESPACE = -1;

  /** Describes a veth pair with the kernel's default GSO size. */
  public VethSpec(
      String name,
      String alias,
      int mtu,
      String peerName,
      @Nullable MacAddress peerMac,
      int peerNamespaceFd) {
    this(name, alias, mtu, peerName, peerMac, peerNamespaceFd, 0);
  }
}
