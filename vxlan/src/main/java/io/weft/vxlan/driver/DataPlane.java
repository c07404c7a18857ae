package io.weft.vxlan.driver;

import io.weft.linux.nftables.TableHolder;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.relay.SidebandMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * One host's data plane: what carries overlay frames to its peers. It works in the network
 * namespace in which {@link #open} was called.
 *
 * <p>{@code apply} and {@code close} are for one thread at a time; the readers for any.
 */
public interface DataPlane extends AutoCloseable {
  /** How often everything is dumped and compared, in case a change came without a notification. */
  Duration RESYNC = Duration.ofMinutes(1);

  /**
   * Chooses a driver, checks that its ports are free and takes them. No overlay frame moves before
   * the first {@link #apply}.
   *
   * @throws PortTakenException when a port belongs to somebody else
   * @throws io.weft.linux.ffi.MissingCapabilityException when the process may not do it
   * @throws DriverUnavailableException when this kernel cannot do what was asked for
   */
  static DataPlane open(DataPlaneConfig config) {
    return Drivers.open(config);
  }

  /** The driver in use. */
  DriverKind kind();

  /** A one-line explanation of why this driver was chosen. */
  String why();

  /**
   * The greatest inner IP packet in bytes for an underlay MTU. With the {@code kernel} driver it is
   * what fits into ESP in UDP, so that it holds towards every peer.
   *
   * @throws IllegalArgumentException when the underlay's MTU leaves no room
   */
  int innerMtu(int underlayMtu);

  /**
   * Brings the host to this state: devices, forwarding entries, neighbours and keys. Applying the
   * same state again changes nothing (INV-NET-3). A key that is removed and added again never
   * restarts its sequence numbers (INV-SEC-2).
   */
  ApplyReport apply(DesiredState desired);

  /**
   * A cheaper {@link #apply} that leaves tunnels and firewalls alone, for a state that {@link
   * DesiredState#differsOnlyInEndpoints} from the last one.
   */
  default ApplyReport applyEndpoints(DesiredState desired) {
    return apply(desired);
  }

  /** Lets the driver's nftables guard survive a flush. Apply plans on the holder's thread. */
  default void holdGuardsWith(TableHolder holder) {}

  /** Makes the next {@link #apply} dump the devices and compare everything. */
  default void resync() {}

  /** The number of per-CPU SAs that this driver wants; 0 if it does not support them. */
  default int processors() {
    return 0;
  }

  /** The statistics of each tunnel in the last applied state, ordered by peer address. */
  List<TunnelStats> tunnels();

  /** Whether {@link #apply} must run about once a second, even without a change. */
  default boolean needsPolling() {
    return false;
  }

  /** The link for the agent's probes, which test whether the tunnels carry frames. */
  ProbeLink probeLink();

  /** Sets the receiver of probes, packets for TLS links and demand. It must not block. */
  default void listen(Consumer<SidebandMessage> agent) {}

  /** Sends a probe, or delivers packets from a TLS link. Thread-safe; drops rather than blocks. */
  default void inject(SidebandMessage message) {}

  /**
   * The packets dropped since the data plane was opened, or since the host booted, by cause. The
   * set of causes is fixed.
   */
  SortedMap<String, Long> drops();

  /**
   * The failure that has stopped all traffic until the data plane is reopened; empty if there is
   * none.
   */
  default Optional<String> failure() {
    return Optional.empty();
  }

  /**
   * Releases sockets, threads and private namespaces. The devices stay and go on carrying frames
   * (INV-NET-4), unless the {@code user} driver encrypts in this process. Apply {@link
   * DesiredState#empty} first to leave nothing behind.
   */
  @Override
  void close();

  /**
   * The MTU in bytes of the link that carries an address, in the calling thread's network
   * namespace.
   *
   * @throws IllegalArgumentException when no link carries it
   */
  static int underlayMtu(InetAddress local) {
    try {
      NetworkInterface link = NetworkInterface.getByInetAddress(local);
      if (link == null) {
        throw new IllegalArgumentException(
            "no interface on this host has the address " + local.getHostAddress());
      }
      return link.getMTU();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the MTU of the underlay interface", e);
    }
  }
}
