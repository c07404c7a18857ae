package io.weft.vxlan.user;

import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.esp.AeadProvider;
import io.weft.vxlan.netns.NetworkNamespace;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The userspace encryptor of one host: a private network namespace whose only links are TAP
 * devices, UDP sockets on one port in the host's namespace, and a thread between each two. VXLAN
 * devices that were made in the private namespace have no other way out than through here
 * (INV-SEC-1); when the threads, this object or the process end, there is none.
 *
 * <p>Each peer belongs to one of these queues ({@link Steering}), and the kernel does the sorting:
 * by routes outwards, by a socket filter inwards. So the threads share nothing, neither counter nor
 * replay window, and a peer's packets leave in the order of their numbers (INV-SEC-2).
 *
 * <p>{@code publish} is for one thread at a time, the readers for any.
 */
public final class UserEncryptor implements AutoCloseable {

  /** What went to and came from one peer, through all its keys. Bytes are of ESP packets. */
  public record PeerStats(
      long txPackets,
      long rxPackets,
      long txBytes,
      long rxBytes,
      long replayDrops,
      long authDrops,
      @Nullable String lastError) {}

  private final NetworkNamespace inside;
  private final List<EncryptorQueue> queues;
  private final PeerRoutes routes;
  private final SaStore store;
  private final AeadProvider crypto;
  private final Offloads wanted;
  private boolean closed;

  private UserEncryptor(
      NetworkNamespace inside,
      List<EncryptorQueue> queues,
      Steering steering,
      AeadProvider crypto,
      Offloads wanted) {
    this.inside = inside;
    this.queues = List.copyOf(queues);
    this.crypto = crypto;
    this.wanted = wanted;
    routes = new PeerRoutes(inside, steering);
    store = new SaStore(crypto, steering);
  }

  /**
   * Makes the private namespace, its devices and the sockets, the latter in the calling thread's
   * namespace; starts the threads. Nothing passes before the first {@link #publish}.
   *
   * @param local the host's underlay address, which is also the VTEP's
   * @param espPort UDP port of the socket
   * @param vxlanPort UDP port of the VXLAN devices; nothing else is let through
   * @param crypto what {@link CryptoLadder} has made of the tuning
   * @throws io.weft.vxlan.ffi.MissingCapabilityException when the process may not
   * @throws io.weft.vxlan.ffi.LibcException when the socket cannot be had
   */
  public static UserEncryptor open(
      InetAddress local, int espPort, int vxlanPort, AeadProvider crypto, Tuning tuning) {
    int processors = Runtime.getRuntime().availableProcessors();
    Steering steering = new Steering(tuning.queuesOn(processors));
    Offloads offloads = tuning.offloads();
    NetworkNamespace inside = NetworkNamespace.createPrivate();
    List<EncryptorQueue> queues = new ArrayList<>();
    try {
      for (int number = 0; number < steering.queues(); number++) {
        EspSocket socket = EspSocket.open(local, espPort, steering, offloads);
        @Nullable TapDevice tap = null;
        try {
          tap = TapDevice.open(inside, number, local, offloads == Offloads.ALL);
          queues.add(new EncryptorQueue(tap, socket, offloads, local, vxlanPort));
        } catch (RuntimeException | Error e) {
          socket.close();
          if (tap != null) {
            tap.close();
          }
          throw e;
        }
        // Before other threads only where a processor is left for those.
        queues.getLast().start(number, steering.queues() < processors);
      }
      return new UserEncryptor(inside, queues, steering, crypto, offloads);
    } catch (RuntimeException | Error e) {
      queues.forEach(EncryptorQueue::close);
      inside.close();
      throw e;
    }
  }

  /** The namespace in which VXLAN devices must be made; stays this object's. */
  public NetworkNamespace inside() {
    return inside;
  }

  /** The implementation of AES-GCM in use, for people. */
  public String cryptoName() {
    return crypto.name();
  }

  /**
   * These tunnels and no others from the next packet on.
   *
   * @throws IllegalArgumentException when they would break INV-SEC-2; then nothing changes
   */
  public void publish(List<DesiredTunnel> tunnels) {
    List<TunnelTable> tables = store.build(tunnels);
    for (int number = 0; number < queues.size(); number++) {
      queues.get(number).loop().publish(tables.get(number));
    }
    routes.follow(tunnels);
  }

  /** How packets pass the kernel, for people. */
  public String offload() {
    String how =
        queues.getFirst().offloads() == Offloads.ALL
            ? "super-frames through the kernel"
            : "single packets through the kernel"
                + (wanted == Offloads.ALL
                    ? " (Linux 6.17 has what would make it faster)"
                    : ", as configured");
    return queues.size() == 1 ? how : how + "; " + queues.size() + " queues";
  }

  /** What went to and came from a peer of the last published tunnels. */
  public Optional<PeerStats> stats(InetAddress peer) {
    return Optional.ofNullable(store.counters(peer))
        .map(
            c ->
                new PeerStats(
                    c.txPackets.get(),
                    c.rxPackets.get(),
                    c.txBytes.get(),
                    c.rxBytes.get(),
                    c.replayDrops.get(),
                    c.authDrops.get(),
                    c.lastError));
  }

  /** Packets that were not passed on since the start, by cause; every cause is in it. */
  public Map<DropCause, Long> drops() {
    Map<DropCause, Long> all = new EnumMap<>(DropCause.class);
    for (DropCause cause : DropCause.values()) {
      all.put(cause, queues.stream().mapToLong(queue -> queue.loop().drops(cause)).sum());
    }
    return all;
  }

  /** Why a queue passes nothing any more; empty while all threads run. */
  public Optional<String> failure() {
    return queues.stream().flatMap(queue -> queue.failure().stream()).findFirst();
  }

  /** Stops the threads and closes everything; VXLAN devices made inside go with the namespace. */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    queues.forEach(EncryptorQueue::close);
    inside.close();
  }
}
