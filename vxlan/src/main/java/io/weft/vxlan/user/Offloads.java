package io.weft.vxlan.user;

/** Which segmentation offloads to use, where the kernel supports them. */
public enum Offloads {
  /** On the socket (UDP_SEGMENT, UDP_GRO), and for TCP and UDP on the TAP ports. */
  ALL,
  /** Like {@link #ALL}, but the TAP ports offload only TCP, as on kernels before 6.2. */
  UDP,
  /** No offloads and no TAP ports: every frame passes a VXLAN device. */
  NONE
}
