package io.weft.vxlan.user;

/** Where the encryptor has the kernel carry several packets as one, if the kernel knows how. */
public enum Offloads {
  /** On the socket (UDP_SEGMENT, UDP_GRO), and as super-frames on the TAP. */
  ALL,
  /** On the socket only, as on kernels before 6.17. */
  UDP,
  /** Nowhere. */
  NONE
}
