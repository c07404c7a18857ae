package io.weft.vxlan.driver;

/** The requested driver; probing turns it into a {@link DriverKind}. */
public enum DriverChoice {
  /** Kernel ESP where the kernel has it, else the userspace encryptor. */
  AUTO,
  /** Kernel ESP or nothing. */
  KERNEL,
  /** The userspace encryptor. */
  USER,
  /** No encryption. Use it only on a fully trusted underlay. */
  CLEAR
}
