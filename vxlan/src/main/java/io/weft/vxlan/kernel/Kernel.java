package io.weft.vxlan.kernel;

import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.nftables.Nftables;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * The network configuration of one network namespace. Not safe for use by several threads at once.
 */
public interface Kernel extends AutoCloseable {
  /** The path of the calling thread's network namespace. */
  String OWN_NAMESPACE = "/proc/thread-self/ns/net";

  /**
   * Dumps devices, forwarding databases and permanent neighbours.
   *
   * @throws KernelException when the kernel does not answer
   */
  KernelState dump();

  /** All devices, and at least the entries of Weft's VXLAN devices and TAP ports. */
  default KernelSnapshot snapshot() {
    return KernelSnapshot.of(dump());
  }

  /** Discards anything cached, so that the next read goes to the kernel. */
  default void resync() {}

  Nftables nftables();

  Conntrack conntrack();

  /** All devices. */
  List<LinkState> links();

  /** The device of that name. */
  Optional<LinkState> link(String name);

  /** All addresses of all devices. */
  List<InterfaceAddress> addresses();

  /** The routes, in any table, that carry {@link Route#PROTOCOL}. */
  List<Route> routes();

  /** A table's routes, whoever added them. */
  List<Route> routes(int table);

  /** All routing rules; none if the kernel lacks policy routing. */
  List<RoutingRule> rules();

  /** A device's permanent neighbours. */
  Map<InetAddress, MacAddress> neighbours(LinkState link);

  /** The ARP and NDP tables, which all namespaces share. */
  List<NeighbourTable> neighbourTables();

  /** Empty if the device or the kernel lacks the setting. */
  OptionalInt sysctl(Sysctl sysctl);

  /** Identifies the network namespace at a path; empty if there is none. */
  OptionalLong namespaceId(String path);

  /** Opens another network namespace, without watching it for drift. The caller closes it. */
  Kernel enter(String path);

  /**
   * Tries every change in order, also after one has failed, and says which failed.
   *
   * @throws KernelException when the kernel does not answer at all
   */
  List<ChangeFailure> apply(List<? extends KernelChange> changes);

  /** Frees the kernel's resources; changes stay in force. */
  @Override
  void close();

  /**
   * Applies one change.
   *
   * @throws KernelException when it is refused
   */
  default void change(KernelChange change) {
    changeAll(List.of(change));
  }

  /** Sets a sysctl if it exists and differs. Any nonzero value counts as 1. */
  default void ensure(Sysctl sysctl, int value) {
    int actual = sysctl(sysctl).orElse(value);
    if (value == 1 ? actual == 0 : actual != value) {
      change(new KernelChange.SetSysctl(sysctl, value));
    }
  }

  /** Tries every change, and throws the first failure. */
  default void changeAll(List<? extends KernelChange> changes) {
    List<ChangeFailure> failures = apply(changes);
    if (!failures.isEmpty()) {
      throw failures.getFirst().error();
    }
  }

  /**
   * Creates a VXLAN device in this namespace, down.
   *
   * @throws KernelException when it is refused
   */
  default void createVxlan(VxlanSpec spec) {
    change(new KernelChange.CreateVxlan(spec));
  }

  /**
   * Moves a device to the namespace behind an open file descriptor.
   *
   * @throws KernelException when it is refused
   */
  default void moveToNamespace(String device, int namespaceFd) {
    change(new KernelChange.MoveToNamespace(device, namespaceFd));
  }
}
