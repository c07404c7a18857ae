package io.weft.vxlan.user;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.desired.DesiredState;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The {@code user} driver's encryptor, in this process or another. */
public interface Encryptor extends AutoCloseable {

  /**
   * A peer's traffic across all its keys. Byte counts are of ESP packets.
   *
   * @param roamedTo the current destination; null if it is the configured one
   */
  record PeerStats(
      long txPackets,
      long rxPackets,
      long txBytes,
      long rxBytes,
      long replayDrops,
      long authDrops,
      @Nullable InetSocketAddress roamedTo,
      @Nullable String lastError) {}

  /**
   * The encryptor's status.
   *
   * @param peers every peer with a tunnel
   * @param drops totals since startup, for every cause
   * @param failure why forwarding has stopped; null if healthy
   */
  record Report(
      Map<InetAddress, PeerStats> peers, Map<DropCause, Long> drops, @Nullable String failure) {}

  /** The namespace in which to create VXLAN devices. This object keeps ownership. */
  NetworkNamespace inside();

  /** Describes the AES-GCM provider and offloads. */
  String description();

  /**
   * Switches to these tunnels from the next packet on. Not thread-safe.
   *
   * @throws IllegalArgumentException if they would violate INV-SEC-2; nothing changes
   */
  void apply(DesiredState desired);

  /** How many TAP ports a network should have. {@link Steering} assigns peers to them. */
  int ports();

  /**
   * Creates a TAP port, down. It receives frames only from MACs that an {@link #update} has added.
   *
   * @throws io.weft.vxlan.kernel.KernelException if the kernel refuses
   */
  void openPort(int vni, int queue, int vxlanIndex);

  /**
   * Changes the TAP ports' forwarding entries. If {@code complete}, other networks are gone. Not
   * thread-safe.
   */
  void update(List<FdbUpdate> updates, boolean complete);

  /** The encryptor's current status. Thread-safe. */
  Report report();

  /** Whether forwarding would continue after {@link #close}. */
  boolean goesOnAlone();

  @Override
  void close();
}
