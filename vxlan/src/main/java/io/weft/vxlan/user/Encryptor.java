package io.weft.vxlan.user;

import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.netns.NetworkNamespace;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What seals and opens for the {@code user} driver, in this process or in another. */
public interface Encryptor extends AutoCloseable {

  /**
   * What went to and came from one peer, through all its keys. Bytes are of ESP packets.
   *
   * @param roamedTo where its packets are sent; null while that is as its tunnel says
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
   * How it is doing.
   *
   * @param peers all that it has a tunnel to
   * @param drops packets that were not passed on since the start; every cause is in it
   * @param failure why nothing passes any more; null while all is well
   */
  record Report(
      Map<InetAddress, PeerStats> peers, Map<DropCause, Long> drops, @Nullable String failure) {}

  /** The namespace in which VXLAN devices must be made; stays this object's. */
  NetworkNamespace inside();

  /** Its AES-GCM and how packets pass the kernel, for people. */
  String description();

  /**
   * The tunnels of this state from the next packet on. For one thread at a time.
   *
   * @throws IllegalArgumentException when they would break INV-SEC-2; then nothing changes
   */
  void apply(DesiredState desired);

  /** For any thread. */
  Report report();

  /** Whether it would go on carrying frames if this were closed now. */
  boolean goesOnAlone();

  @Override
  void close();
}
