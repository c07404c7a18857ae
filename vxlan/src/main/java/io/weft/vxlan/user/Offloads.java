package io.weft.vxlan.user;

/** Which segmentation offloads to use, where the kernel supports them. */
public enum Offloads {
  /** On the socket (UDP_SEGMENT, UDP_GRO), and as super-frames on the TAP. */
  ALL,
  /** On the socket only, as on kernels before 6.17. */
  UDP,
  NONE
}
