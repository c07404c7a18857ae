package io.weft.simulator.fleet.model;

import io.weft.gossip.transport.Channel;
import io.weft.simulator.world.World;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Counts a host's CPU time in every run. It delays the host only under a {@link CpuQuota}. */
public final class HostCpu {
  /** Datagrams and messages within this time share one wake-up. */
  private static final long AWAKE_NANOS = 1_000_000L;

  final CpuThread control;
  final CpuThread transport;
  final CpuThread probes;

  private final World world;
  private final List<CpuQuota> quotas = new ArrayList<>();
  private final List<CpuThread> threads;
  private long[] runs = new long[CpuCost.values().length];
  private long usedNanos;
  private long workNanos;
  private long asleepNanos;
  private @Nullable WorkProfile profile;

  HostCpu(World world) {
    this.world = world;
    control = new CpuThread(world, quotas);
    transport = new CpuThread(world, quotas);
    probes = new CpuThread(world, quotas);
    threads = List.of(control, transport, probes);
  }

  /** Adds or removes a quota; all of a host's quotas apply. */
  public void limit(CpuQuota quota, boolean on) {
    if (on) {
      quotas.add(quota);
    } else {
      quotas.remove(quota);
      threads.forEach(CpuThread::reschedule);
    }
  }

  public boolean isLimited() {
    return !quotas.isEmpty();
  }

  /** Counts one operation and returns its cost, including any wake-up that it causes. */
  long charge(CpuCost cost) {
    if (profile != null) {
      profile.add(cost);
    }
    return account(cost);
  }

  /** As {@link #charge}, for one link message, sent or received. */
  long chargeMessage(Channel channel, byte[] message) {
    if (profile != null) {
      profile.addMessage(channel, message);
    }
    return account(CpuCost.MESSAGE);
  }

  /** As {@link #charge}, for a received tunnel probe, which wakes an idle probe thread. */
  long chargeTunnelProbe() {
    if (probes.backlog() == 0) {
      asleepNanos = 0;
    }
    return charge(CpuCost.DATAGRAM);
  }

  /** Attributes all further work to a new profile, which costs the simulator some time. */
  public WorkProfile startProfile() {
    profile = new WorkProfile();
    return profile;
  }

  @SuppressWarnings("EnumOrdinal") // called for every message
  private long account(CpuCost cost) {
    long nanos = cost.nanos(runs[cost.ordinal()]++);
    usedNanos += nanos;
    workNanos += cost.warmNanos;
    return cost == CpuCost.DATAGRAM || cost == CpuCost.MESSAGE ? nanos + wakeUp() : nanos;
  }

  private long wakeUp() {
    boolean asleep = world.nowNanos() >= asleepNanos && transport.backlog() == 0;
    asleepNanos = world.nowNanos() + AWAKE_NANOS;
    return asleep ? charge(CpuCost.WAKE_UP) : 0;
  }

  /** How often the running process has performed an operation. */
  @SuppressWarnings("EnumOrdinal")
  public long count(CpuCost operation) {
    return runs[operation.ordinal()];
  }

  /** The total over all of the host's processes. */
  long usedNanos() {
    return usedNanos;
  }

  /** The total CPU time at a warm JVM's costs, so that periods are comparable. */
  public long workNanos() {
    return workNanos;
  }

  public boolean isThrottled(long nowNanos) {
    return quotas.stream().anyMatch(quota -> quota.isExhausted(nowNanos));
  }

  /** Called when the process exits; the next JVM starts cold. */
  void clear() {
    threads.forEach(CpuThread::clear);
    runs = new long[runs.length];
  }
}
