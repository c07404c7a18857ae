package io.weft.overlay.agent.paths;

import io.weft.collect.BoundedMap;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.paths.proto.CircuitSetup;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.RelayEntry;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The tunnels that this host relays, one circuit per direction.
 *
 * <p>Frames have no TTL, so the tables must be loop-free at all times. An SPI has one next hop,
 * taken from the latest setup that lists it, and a setup is installed from the target backwards.
 * Versions thus never decrease along a frame's path, and the route of any one version has no loop.
 */
final class Circuits {
  private static final int MAX_CIRCUITS = 16_384;

  /**
   * The number of sources kept per circuit, since the origin may still be using the previous hop,
   * or older keys.
   */
  private static final int MAX_SOURCES = 2;

  private static final int MAX_SPIS = 4;
  private static final long LIFETIME_MILLIS = 60_000;
  private static final long SWEEP_MILLIS = 10_000;
  private static final Comparator<CircuitSetup> BY_VERSION =
      Comparator.comparingLong(CircuitSetup::getGeneration)
          .thenComparingLong(CircuitSetup::getSequence);

  /** The hosts that hold a circuit's keys. */
  private record Ends(NodeId origin, NodeId target) {
    static Ends of(List<NodeId> route) {
      return new Ends(route.getFirst(), route.getLast());
    }
  }

  private static final class Circuit {
    final SequencedSet<Neighbour> sources = new LinkedHashSet<>();

    /**
     * The next hop for each SPI. A restarted origin cannot list its inherited SPI, so a new route
     * does not know it.
     */
    final SequencedMap<Integer, Neighbour> nextHops = BoundedMap.inInsertionOrder(MAX_SPIS);

    CircuitSetup setup = CircuitSetup.getDefaultInstance();
    Set<RelayEntry> entries = Set.of();
    List<NodeId> route = List.of();
    long expiresNanos;
  }

  private record Confirmation(long planVersion, Runnable action) {}

  private final HostContext context;
  private final Predicate<NodeId> present;
  private final Predicate<NodeId> isWorker;
  private final Map<Ends, Circuit> circuits = new LinkedHashMap<>();
  private final Deque<Runnable> unplanned = new ArrayDeque<>();
  private final Deque<Confirmation> unapplied = new ArrayDeque<>();
  private long appliedVersion;
  private long sweepNanos = Long.MAX_VALUE;

  Circuits(HostContext context, Predicate<NodeId> present, Predicate<NodeId> isWorker) {
    this.isWorker = isWorker;
    this.context = context;
    this.present = present;
  }

  boolean hasRoomFor(List<NodeId> route) {
    return circuits.size() < MAX_CIRCUITS || circuits.containsKey(Ends.of(route));
  }

  /** Runs {@code confirm} once the data plane forwards accordingly; ignores an outdated setup. */
  void install(
      List<NodeId> route, CircuitSetup setup, Neighbour from, Neighbour to, Runnable confirm) {
    Circuit circuit = circuits.computeIfAbsent(Ends.of(route), _ -> new Circuit());
    sweepNanos = Math.min(sweepNanos, context.inMillis(SWEEP_MILLIS));
    if (BY_VERSION.compare(setup, circuit.setup) <= 0 || unapplied.size() >= MAX_CIRCUITS) {
      return;
    }
    circuit.setup = setup;
    circuit.route = route;
    circuit.expiresNanos = context.inMillis(LIFETIME_MILLIS);
    circuit.sources.removeIf(source -> source.id().equals(to.id()));
    circuit.sources.addLast(from);
    if (circuit.sources.size() > MAX_SOURCES) {
      circuit.sources.removeFirst();
    }
    circuit.nextHops.replaceAll((_, hop) -> hop.id().equals(to.id()) ? to : hop);
    setup.getSpiList().forEach(spi -> circuit.nextHops.putLast(spi, to));
    Set<RelayEntry> entries = entriesOf(circuit);
    if (!entries.equals(circuit.entries) || !unplanned.isEmpty()) {
      circuit.entries = entries;
      unplanned.add(confirm);
      context.hostsChanged();
    } else if (unapplied.isEmpty()) {
      confirm.run();
    } else {
      unapplied.add(new Confirmation(unapplied.getLast().planVersion(), confirm));
    }
  }

  /**
   * The rate limit for a circuit. A worker pays for the frames that it sends, receives or hands to
   * this relay.
   */
  private Optional<RelayEntry.Limit> limit(List<NodeId> route, Neighbour source) {
    long bytesPerSecond = context.options.relay().workerMbits() * 1_000_000L / Byte.SIZE;
    return Stream.of(source.id(), route.getFirst(), route.getLast())
        .filter(isWorker)
        .findFirst()
        .filter(_ -> bytesPerSecond > 0)
        .map(worker -> new RelayEntry.Limit(worker.hex(), bytesPerSecond));
  }

  private Set<RelayEntry> entriesOf(Circuit circuit) {
    Set<RelayEntry> entries = new LinkedHashSet<>();
    for (Neighbour source : circuit.sources) {
      circuit.nextHops.forEach((spi, to) -> {
        if (!to.id().equals(source.id())) {
          entries.add(new RelayEntry(source.hop(), spi, to.hop(), limit(circuit.route, source)));
        }
      });
    }
    return entries;
  }

  void planned(long version) {
    unplanned.forEach(action -> unapplied.add(new Confirmation(version, action)));
    unplanned.clear();
    applied(appliedVersion);
  }

  void applied(long version) {
    appliedVersion = Math.max(appliedVersion, version);
    while (!unapplied.isEmpty() && unapplied.getFirst().planVersion() <= appliedVersion) {
      unapplied.removeFirst().action().run();
    }
  }

  void remove(NodeId host) {
    if (circuits.values().removeIf(circuit -> circuit.route.contains(host))) {
      context.hostsChanged();
    }
    for (Circuit circuit : circuits.values()) {
      if (circuit.nextHops.values().removeIf(hop -> hop.id().equals(host))) {
        circuit.entries = entriesOf(circuit);
        context.hostsChanged();
      }
    }
  }

  void runDue() {
    if (context.now() < sweepNanos) {
      return;
    }
    for (Circuit circuit : circuits.values()) {
      // A stopped agent interrupts the refreshes, but its data plane still forwards (INV-NET-4).
      // A starved host drops stale probes, so it may have missed them.
      if (context.budget.isStarved() || !circuit.route.stream().allMatch(present)) {
        circuit.expiresNanos = context.inMillis(LIFETIME_MILLIS);
      }
    }
    if (circuits.values().removeIf(circuit -> circuit.expiresNanos <= context.now())) {
      context.hostsChanged();
    }
    sweepNanos = circuits.isEmpty() ? Long.MAX_VALUE : context.inMillis(SWEEP_MILLIS);
  }

  long nextDeadlineNanos() {
    return sweepNanos;
  }

  int size() {
    return circuits.size();
  }

  List<RelayEntry> entries() {
    return circuits.values().stream().flatMap(circuit -> circuit.entries.stream()).toList();
  }
}
