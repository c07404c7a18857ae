package io.weft.vxlan.user;

import io.weft.vxlan.desired.DesiredForwarding;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.esp.AeadProvider;
import io.weft.vxlan.netns.NetworkNamespace;
import io.weft.vxlan.relay.RelayTable;
import java.net.Inet6Address;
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
 * by routes outwards, by a socket filter inwards. So the threads share neither counter nor replay
 * window, and a peer's packets leave in the order of their numbers (INV-SEC-2). Only {@link Strays}
 * pass between them.
 *
 * <p>{@code publish} is for one thread at a time, the readers for any.
 */
public final class UserEncryptor implements Encryptor {
  private final NetworkNamespace inside;
  private final List<EncryptorQueue> queues;
  private final List<Strays> strays;
  private final PeerRoutes routes;
  private final SaStore store;
  private final AeadProvider crypto;
  private final EncryptorSettings settings;
  private final Steering steering;
  private final UserForwarding forwarding;
  private Map<Integer, Integer> queueBySpi = Map.of();
  private DesiredForwarding forwarded = DesiredForwarding.NONE;
  private List<DesiredTunnel> published = List.of();
  private boolean closed;

  private UserEncryptor(
      NetworkNamespace inside,
      List<EncryptorQueue> queues,
      List<Strays> strays,
      UserForwarding forwarding,
      Steering steering,
      AeadProvider crypto,
      EncryptorSettings settings) {
    this.inside = inside;
    this.queues = List.copyOf(queues);
    this.strays = strays;
    this.crypto = crypto;
    this.settings = settings;
    this.steering = steering;
    this.forwarding = forwarding;
    routes = new PeerRoutes(inside, steering, settings.local());
    store = new SaStore(crypto, steering);
  }

  /**
   * Makes the private namespace, its devices and the sockets, the latter in the calling thread's
   * namespace; starts the threads. Nothing passes before the first {@link #publish}.
   *
   * @param crypto what {@link CryptoLadder} has made of the tuning
   * @throws io.weft.vxlan.ffi.MissingCapabilityException when the process may not
   * @throws io.weft.vxlan.ffi.LibcException when the socket cannot be had
   */
  public static UserEncryptor open(EncryptorSettings settings, AeadProvider crypto) {
    return open(settings, crypto, NetworkNamespace.createPrivate());
  }

  /** The same in the namespace of one that has stopped, which is this one's from now on. */
  public static UserEncryptor succeed(
      EncryptorSettings settings,
      AeadProvider crypto,
      NetworkNamespace inside,
      List<Handover> left,
      DesiredForwarding forwarded) {
    UserEncryptor next = open(settings, crypto, inside);
    left.forEach(next.store::takeOver);
    next.publish(left.stream().map(Handover::tunnel).toList(), forwarded);
    return next;
  }

  private static UserEncryptor open(
      EncryptorSettings settings, AeadProvider crypto, NetworkNamespace inside) {
    InetAddress local = settings.local();
    Tuning tuning = settings.tuning();
    int processors = Runtime.getRuntime().availableProcessors();
    Steering steering = new Steering(tuning.queuesOn(processors));
    Offloads offloads = tuning.offloads();
    List<EncryptorQueue> queues = new ArrayList<>();
    List<Strays> strays = new ArrayList<>();
    try {
      while (strays.size() < steering.queues()) {
        strays.add(new Strays());
      }
      UserForwarding forwarding = new UserForwarding(strays, offloads);
      for (int number = 0; number < steering.queues(); number++) {
        EspSocket socket = EspSocket.open(local, settings.espPort(), steering, offloads);
        @Nullable TapDevice tap = null;
        try {
          tap = TapDevice.open(inside, number, local, offloads == Offloads.ALL);
          queues.add(new EncryptorQueue(number, tap, socket, strays, forwarding, settings));
        } catch (RuntimeException | Error e) {
          socket.close();
          if (tap != null) {
            tap.close();
          }
          throw e;
        }
        // Before other threads only where a processor is left for those.
        queues.getLast().start(steering.queues() < processors);
      }
      return new UserEncryptor(inside, queues, strays, forwarding, steering, crypto, settings);
    } catch (RuntimeException | Error e) {
      queues.forEach(EncryptorQueue::close);
      strays.forEach(Strays::close);
      inside.close();
      throw e;
    }
  }

  /**
   * Tries whether one could be opened, but for its port; leaves nothing behind.
   *
   * @throws io.weft.vxlan.ffi.MissingCapabilityException when the process may not
   */
  public static void requireDevices(InetAddress local) {
    try (NetworkNamespace trial = NetworkNamespace.createPrivate()) {
      TapDevice.open(trial, 0, local, false).close();
    }
  }

  @Override
  public NetworkNamespace inside() {
    return inside;
  }

  @Override
  public String description() {
    String turn =
        queues.getFirst().hasToWait()
            ? "; no real-time priority (needs CAP_SYS_NICE or an RTPRIO of 1)"
            : "";
    return "AES-GCM by " + crypto.name() + "; " + offload() + turn;
  }

  @Override
  public void apply(DesiredState desired) {
    publish(desired.tunnels(), desired.forwarding());
  }

  /**
   * These tunnels and no others from the next packet on.
   *
   * @throws IllegalArgumentException when they would break INV-SEC-2; then nothing changes
   */
  public void publish(List<DesiredTunnel> tunnels, DesiredForwarding desired) {
    List<TunnelTable> tables = store.build(tunnels);
    published = tunnels;
    forwarded = desired;
    EspSocket socket = queues.getFirst().socket();
    if (Sideband.isNeeded(tunnels, desired)) {
      forwarding.connect(inside, settings.vxlanPort(), socket.fd());
    }
    forwarding.held().enable(desired.onDemand());
    for (int number = 0; number < queues.size(); number++) {
      queues.get(number).loop().publish(tables.get(number));
    }
    forwarding.relay(new RelayTable(desired, spi -> Strays.ofOwner(strays, spi) != null));
    forwarding.held().keysChanged();
    routes.follow(tunnels);
    Map<Integer, Integer> exceptions = steering.exceptions(tunnels);
    if (!exceptions.equals(queueBySpi)) {
      socket.steer(steering, settings.local() instanceof Inet6Address, exceptions);
      queueBySpi = exceptions;
    }
  }

  /** See {@link WarmUp}; any thread may call this. */
  public void warmUp() {
    WarmUp.run(crypto);
  }

  private String offload() {
    String how =
        queues.getFirst().offloads() == Offloads.ALL
            ? "full segmentation offload"
            : "no tunnel segmentation offload"
                + (settings.tuning().offloads() == Offloads.ALL
                    ? " (needs Linux 6.17)"
                    : ", as configured");
    return queues.size() == 1 ? how : how + "; " + queues.size() + " queues";
  }

  /** For the thread that publishes. */
  public List<DesiredTunnel> published() {
    return published;
  }

  /** For the thread that publishes. */
  public DesiredForwarding forwarded() {
    return forwarded;
  }

  /** Closes this one, and says where another may go on. */
  public List<Handover> handOver() {
    close();
    return published.stream().map(store::handOver).toList();
  }

  /** Whether a packet has been accepted under this inbound SPI of the last published tunnels. */
  public boolean hasReceived(int spi) {
    return store.hasReceived(spi);
  }

  @Override
  public Report report() {
    Map<DropCause, Long> drops = new EnumMap<>(DropCause.class);
    for (DropCause cause : DropCause.values()) {
      drops.put(
          cause,
          queues.stream().mapToLong(queue -> queue.loop().drops(cause)).sum()
              + forwarding.drops(cause).sum());
    }
    Optional<String> failure = queues.stream().flatMap(q -> q.failure().stream()).findFirst();
    return new Report(store.stats(), drops, failure.orElse(null));
  }

  @Override
  public boolean goesOnAlone() {
    return false;
  }

  /** Stops the threads and closes everything; VXLAN devices made inside go with the namespace. */
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    closed = true;
    forwarding.close();
    queues.forEach(EncryptorQueue::close);
    strays.forEach(Strays::close);
    inside.close();
  }
}
