package io.weft.vxlan.user;

import static io.weft.vxlan.user.Packets.UDP;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.desired.DesiredForwarding;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.esp.AeadProvider;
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
 * A host's userspace encryptor: a private network namespace whose only links are TAPs, UDP sockets
 * on one port in the host's namespace, and a thread per pair. VXLAN devices in the private
 * namespace have no other exit, so it fails closed (INV-SEC-1).
 *
 * <p>Each peer belongs to one queue ({@link Steering}), selected by TAP port or route outbound and
 * a socket filter inbound. Threads thus share no counters or replay windows, and a peer's packets
 * leave in sequence (INV-SEC-2). Only {@link QueueInbox} passes packets between them.
 *
 * <p>{@code publish} is not thread-safe; the read methods are.
 */
public final class UserEncryptor implements Encryptor {
  private final NetworkNamespace inside;
  private final List<EncryptorQueue> queues;
  private final List<QueueInbox> inboxes;
  private final PeerRoutes routes;
  private final BridgePorts ports;
  private final SaStore store;
  private final AeadProvider crypto;
  private final EncryptorSettings settings;
  private final Steering steering;
  private final UserForwarding forwarding;
  private RelayTable relays = RelayTable.EMPTY;
  private Map<Integer, Integer> queueBySpi = Map.of();
  private DesiredForwarding forwarded = DesiredForwarding.NONE;
  private List<DesiredTunnel> published = List.of();
  private boolean closed;

  private UserEncryptor(
      NetworkNamespace inside,
      List<EncryptorQueue> queues,
      List<QueueInbox> inboxes,
      UserForwarding forwarding,
      Steering steering,
      AeadProvider crypto,
      EncryptorSettings settings) {
    this.inside = inside;
    this.queues = List.copyOf(queues);
    this.inboxes = inboxes;
    this.crypto = crypto;
    this.settings = settings;
    this.steering = steering;
    this.forwarding = forwarding;
    routes = new PeerRoutes(inside, steering, settings.local());
    ports = new BridgePorts(this.queues, settings.tuning().offloads());
    store = new SaStore(crypto, steering);
  }

  /**
   * Creates the namespace and devices, binds the sockets in the calling thread's namespace, and
   * starts the threads. Nothing is forwarded before the first {@link #publish}.
   *
   * @param crypto the provider from {@link CryptoLadder}
   * @throws io.weft.linux.ffi.MissingCapabilityException without the required privileges
   * @throws io.weft.linux.ffi.LibcException if a socket cannot be bound
   */
  public static UserEncryptor open(EncryptorSettings settings, AeadProvider crypto) {
    return open(settings, crypto, NetworkNamespace.createPrivate());
  }

  /** Takes over a stopped encryptor's namespace and tunnels. */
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
    List<QueueInbox> inboxes = new ArrayList<>();
    try {
      while (inboxes.size() < steering.queues()) {
        inboxes.add(new QueueInbox());
      }
      UserForwarding forwarding = new UserForwarding(inboxes, offloads);
      for (int number = 0; number < steering.queues(); number++) {
        EspSocket socket = EspSocket.open(local, settings.espPort(), steering, offloads);
        @Nullable TapDevice tap = null;
        try {
          tap = TapDevice.open(inside, number, local);
          queues.add(new EncryptorQueue(number, tap, socket, inboxes, forwarding, settings));
        } catch (RuntimeException | Error e) {
          socket.close();
          if (tap != null) {
            tap.close();
          }
          throw e;
        }
        // Use real-time priority only if a CPU remains for other threads.
        queues.getLast().start(steering.queues() < processors);
      }
      return new UserEncryptor(inside, queues, inboxes, forwarding, steering, crypto, settings);
    } catch (RuntimeException | Error e) {
      queues.forEach(EncryptorQueue::close);
      inboxes.forEach(QueueInbox::close);
      inside.close();
      throw e;
    }
  }

  /**
   * Checks that the namespace and a TAP can be created, and removes them again.
   *
   * @throws io.weft.linux.ffi.MissingCapabilityException without the required privileges
   */
  public static void requireDevices(InetAddress local) {
    try (NetworkNamespace trial = NetworkNamespace.createPrivate()) {
      TapDevice.open(trial, 0, local).close();
    }
  }

  @Override
  public NetworkNamespace inside() {
    return inside;
  }

  @Override
  public String description() {
    String turn =
        queues.getFirst().isRealTimeDenied()
            ? "; no real-time priority (needs CAP_SYS_NICE or an RTPRIO of 1)"
            : "";
    return "AES-GCM by " + crypto.name() + "; " + offload() + turn;
  }

  @Override
  public void apply(DesiredState desired) {
    publish(desired.tunnels(), desired.forwarding());
  }

  /**
   * Replaces the tunnels from the next packet on.
   *
   * @throws IllegalArgumentException if they would violate INV-SEC-2; nothing changes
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
    relays = relays.next(desired, spi -> QueueInbox.ofOwner(inboxes, spi) != null);
    forwarding.relay(relays);
    forwarding.held().keysChanged();
    routes.follow(tunnels);
    Map<Integer, Integer> exceptions = steering.exceptions(tunnels);
    if (!exceptions.equals(queueBySpi)) {
      socket.steer(steering, settings.local() instanceof Inet6Address, exceptions);
      queueBySpi = exceptions;
    }
  }

  @Override
  public int ports() {
    return settings.tuning().offloads() == Offloads.NONE ? 0 : queues.size();
  }

  @Override
  public void openPort(int vni, int queue, int vxlanIndex) {
    ports.open(vni, queue, vxlanIndex);
  }

  @Override
  public void update(List<FdbUpdate> updates, boolean complete) {
    ports.update(updates, complete);
  }

  /** See {@link WarmUp}; any thread may call this. */
  public void warmUp() {
    int _ = WarmUp.run(crypto);
  }

  private String offload() {
    String how =
        switch (settings.tuning().offloads()) {
          case ALL -> "TAP ports with segmentation offload";
          case UDP -> "TAP ports with segmentation offload for TCP only, as configured";
          case NONE -> "no TAP ports or segmentation offload, as configured";
        };
    return queues.size() == 1 ? how : how + "; " + queues.size() + " queues";
  }

  /** The last published tunnels. Call only from the publishing thread. */
  public List<DesiredTunnel> published() {
    return published;
  }

  /** The last published forwarding settings. Call only from the publishing thread. */
  public DesiredForwarding forwarded() {
    return forwarded;
  }

  /** Closes this encryptor, and returns the state for its successor. */
  public List<Handover> handOver() {
    ports.divert();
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
    ports.close();
    forwarding.close();
    queues.forEach(EncryptorQueue::close);
    inboxes.forEach(QueueInbox::close);
    inside.close();
  }
}
