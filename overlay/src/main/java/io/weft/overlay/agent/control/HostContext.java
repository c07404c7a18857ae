package io.weft.overlay.agent.control;

import io.weft.gossip.budget.Work;
import io.weft.gossip.budget.WorkBudget;
import io.weft.gossip.core.GossipInput;
import io.weft.overlay.endpoint.LocalState;
import io.weft.overlay.time.Deadline;
import io.weft.overlay.time.TimeoutClock;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import io.weft.vxlan.desired.DesiredState;
import java.util.Collections;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The services that the controllers of a {@code HostCore} share: the current step's time, its
 * effects, the signal bus, storage and the work budget. Controllers use these instead of clocks and
 * I/O, so that they also run in the simulator. Not thread-safe.
 */
public final class HostContext {
  public static final long NANOS_PER_MILLI = 1_000_000L;

  public final HostOptions options;
  public final NodeId self;
  public final RandomGenerator random;
  public final Bus bus = new Bus();
  public final Storage storage;
  public final WorkBudget budget;
  final TimeoutClock timeouts = new TimeoutClock();
  private final TreeMap<String, Long> rejected = new TreeMap<>();
  private long planVersion;

  /** This host's current identity: the one it started with, updated by CA rotations. */
  public NodeIdentity identity;

  /** The largest overlay packet that this host's tunnels currently carry. */
  public int tunnelMtu;

  private @Nullable HostEffects out;
  private long nowNanos;
  private long activity;
  private boolean planStale = true;
  private boolean allPeersStale;
  private Consumer<NodeId> stalePeers = _ -> {};
  private boolean endpointsChanged;
  private Runnable saveRegistry = () -> {};

  public HostContext(HostOptions options, RandomGenerator random, WorkBudget budget) {
    this.budget = budget;
    this.options = options;
    this.self = options.identity().id();
    this.identity = options.identity();
    this.random = random;
    tunnelMtu = options.innerMtu();
    storage = new Storage(options.local(), this::out, this::now);
  }

  public void enter(long now, HostEffects effects) {
    nowNanos = now;
    out = effects;
  }

  public long now() {
    return nowNanos;
  }

  public long inMillis(long millis) {
    return nowNanos + millis * NANOS_PER_MILLI;
  }

  /** The deadline for a peer's response, extended while this host is overloaded. */
  public Deadline timeout(long millis) {
    return timeouts.after(nowNanos, millis * NANOS_PER_MILLI);
  }

  public boolean passed(Deadline deadline) {
    return deadline.nanos() <= nowNanos;
  }

  /** A time that keeps the current stretch. Use {@link #timeout} if recovery waits for it. */
  public long inStretchedMillis(long millis) {
    return inMillis(millis * budget.stretch());
  }

  /** Charges the work to the host's budget. Returns false if the caller must defer the work. */
  public boolean affords(Work work, int count) {
    return budget.tryStart(nowNanos, work, count);
  }

  /** Increases with every effect, signal and invalidation of the plan. */
  long activity() {
    return activity + bus.dispatched();
  }

  public HostEffects out() {
    activity++;
    return Objects.requireNonNull(out, "effects requested outside a step");
  }

  /**
   * Registers the action that saves a changed registry replica, which must reach the disk before
   * state that depends on it.
   */
  public void registryFirst(Runnable save) {
    saveRegistry = save;
  }

  /** Saves the registry replica and then the endpoints, which depend on its leases and networks. */
  public void saveLocal(LocalState state) {
    saveRegistry.run();
    storage.saveLocal(state);
  }

  /** Saves the endpoints after a removal. The saved replica already covers those that remain. */
  public void saveFewer(LocalState state) {
    storage.saveLocal(state);
  }

  /** Saves the registry replica now, ahead of a request that depends on its contents. */
  public void saveRegistry() {
    saveRegistry.run();
    storage.retry();
  }

  /**
   * Exits after leaving the cluster, saving the replica so that the next start knows of the leave.
   */
  public void left() {
    saveRegistry();
    out().left();
  }

  public void event(String type, String subject, String cause) {
    out().emit(new HostEvent(type, subject, cause));
  }

  public void gossip(GossipInput input) {
    bus.publish(new Signal.ToGossip(input));
  }

  /**
   * Removes a record that the agent may have published before it restarted, and that peers would
   * keep for {@code gossip.superseded}. Gossip writes a tombstone only for a key that this
   * generation has written, so an empty value comes first; readers must treat it as no record.
   */
  public void withdrawStaleRecord(String key) {
    gossip(new GossipInput.PutRecord(key, new byte[0]));
    gossip(new GossipInput.RemoveRecord(key));
  }

  /** Counts a link or message that was refused. */
  public void reject(String cause) {
    rejected.merge(cause, 1L, Long::sum);
  }

  public SortedMap<String, Long> rejected() {
    return Collections.unmodifiableSortedMap(rejected);
  }

  /** Hands the data plane a new desired state, under the next version. */
  public void plan(DesiredState desired) {
    out().plan(++planVersion, desired);
  }

  public long planVersion() {
    return planVersion;
  }

  /** Requests a plan that rereads every peer. Use this only for rare, cluster-wide changes. */
  public void planIsStale() {
    allPeersStale = true;
    hostsChanged();
  }

  /** Requests a plan because one peer's keys, path or scope changed. */
  public void peerChanged(NodeId peer) {
    stalePeers.accept(peer);
    hostsChanged();
  }

  /** Sets the receiver of {@link #peerChanged}. */
  public void onPeerChanged(Consumer<NodeId> receiver) {
    stalePeers = receiver;
  }

  /** Requests a plan that rereads this host's settings and the peers known to have changed. */
  public void hostsChanged() {
    activity++;
    planStale = true;
  }

  /** Requests a plan for changed endpoints, leases or policies. */
  public void endpointsChanged() {
    activity++;
    endpointsChanged = true;
  }

  public boolean needsPlan() {
    return planStale || endpointsChanged;
  }

  public boolean takeEndpointsChanged() {
    boolean changed = endpointsChanged;
    endpointsChanged = false;
    return changed;
  }

  public boolean takeAllPeersStale() {
    boolean stale = allPeersStale;
    allPeersStale = false;
    return stale;
  }

  public boolean takePlanStale() {
    boolean stale = planStale;
    planStale = false;
    return stale;
  }
}
