package io.weft.vxlan.kernel;

/**
 * Makes VXLAN devices for the reconciler. In the clear and kernel drivers they are made where they
 * are used; in the user driver in a private namespace, and then moved, so that their UDP sockets
 * stay behind (INV-SEC-1).
 */
@FunctionalInterface
public interface VxlanFactory {

  /** Creates the devices directly in the host's namespace. */
  VxlanFactory IN_PLACE = Kernel::createVxlan;

  /**
   * Makes the device so that it stands in the host's namespace, down, with exactly the settings of
   * {@code spec}: a device that differs would be recreated at the next reconcile.
   *
   * @throws KernelException when it is refused
   */
  void create(Kernel host, VxlanSpec spec);

  /** Creates a TAP port for a VXLAN device that exists. */
  default void createTap(Kernel host, KernelChange.CreateTap tap) {
    host.change(tap);
  }
}
