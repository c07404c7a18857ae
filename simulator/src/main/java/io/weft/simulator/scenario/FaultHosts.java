package io.weft.simulator.scenario;

import java.util.List;

/** The hosts that a fault targets individually. */
public final class FaultHosts {
  /** Stands for the registry leader at the start of the fault. */
  public static final int LEADER = 0;

  /** The spelling of {@link #LEADER} in scenario files. */
  static final String LEADER_WORD = "leader";

  private FaultHosts() {}

  /** Returns the targets; empty for a fault on groups or on all hosts. */
  public static List<Integer> of(FaultSpec fault) {
    return switch (fault) {
      case FaultSpec.Isolate f -> f.hosts();
      case FaultSpec.Loss f -> f.hosts();
      case FaultSpec.Duplicate f -> f.hosts();
      case FaultSpec.Reorder f -> f.hosts();
      case FaultSpec.Delay f -> f.hosts();
      case FaultSpec.Crash f -> f.hosts();
      case FaultSpec.Mtu f -> f.hosts();
      case FaultSpec.Pause f -> f.hosts();
      case FaultSpec.ClockJump f -> f.hosts();
      case FaultSpec.ClockDrift f -> f.hosts();
      case FaultSpec.SlowDisk f -> f.hosts();
      case FaultSpec.Cpu f -> f.hosts();
      case FaultSpec.FullDisk f -> f.hosts();
      case FaultSpec.CorruptFile f -> f.hosts();
      case FaultSpec.Leave f -> f.hosts();
      case FaultSpec.Join f -> f.hosts();
      case FaultSpec.Wipe f -> f.hosts();
      case FaultSpec.Rebind f -> f.hosts();
      case FaultSpec.DiskCopy f -> f.hosts();
      case FaultSpec.Upgrade f -> f.hosts();
      case FaultSpec.Address f -> List.of(f.host());
      case FaultSpec.Partition _, FaultSpec.Flap _, FaultSpec.Block _ -> List.of();
      case FaultSpec.Ring _, FaultSpec.Random _ -> List.of();
    };
  }

  /** Retargets a fault that has a host list. */
  public static FaultSpec on(FaultSpec fault, List<Integer> hosts) {
    return switch (fault) {
      case FaultSpec.Isolate f -> new FaultSpec.Isolate(f.atMillis(), f.forMillis(), hosts);
      case FaultSpec.Loss f -> new FaultSpec.Loss(f.atMillis(), f.forMillis(), hosts, f.rate());
      case FaultSpec.Duplicate f ->
          new FaultSpec.Duplicate(f.atMillis(), f.forMillis(), hosts, f.rate());
      case FaultSpec.Reorder f ->
          new FaultSpec.Reorder(f.atMillis(), f.forMillis(), hosts, f.rate());
      case FaultSpec.Delay f ->
          new FaultSpec.Delay(f.atMillis(), f.forMillis(), hosts, f.byMillis());
      case FaultSpec.Crash f ->
          new FaultSpec.Crash(f.atMillis(), f.forMillis(), hosts, f.loseUnsynced(), f.tornWrite());
      case FaultSpec.Mtu f -> new FaultSpec.Mtu(f.atMillis(), f.forMillis(), hosts, f.bytes());
      case FaultSpec.Pause f -> new FaultSpec.Pause(f.atMillis(), f.forMillis(), hosts);
      case FaultSpec.ClockJump f -> new FaultSpec.ClockJump(f.atMillis(), hosts, f.byMillis());
      case FaultSpec.ClockDrift f ->
          new FaultSpec.ClockDrift(f.atMillis(), f.forMillis(), hosts, f.rate());
      case FaultSpec.SlowDisk f ->
          new FaultSpec.SlowDisk(f.atMillis(), f.forMillis(), hosts, f.factor());
      case FaultSpec.Cpu f ->
          new FaultSpec.Cpu(f.atMillis(), f.forMillis(), hosts, f.cores(), f.shared());
      case FaultSpec.FullDisk f -> new FaultSpec.FullDisk(f.atMillis(), f.forMillis(), hosts);
      case FaultSpec.CorruptFile f ->
          new FaultSpec.CorruptFile(f.atMillis(), hosts, f.file(), f.bytes());
      case FaultSpec.Leave f -> new FaultSpec.Leave(f.atMillis(), hosts);
      case FaultSpec.Join f -> new FaultSpec.Join(f.atMillis(), hosts);
      case FaultSpec.DiskCopy f -> new FaultSpec.DiskCopy(f.atMillis(), f.kind(), hosts);
      case FaultSpec.Rebind f -> new FaultSpec.Rebind(f.atMillis(), hosts);
      case FaultSpec.Wipe f -> new FaultSpec.Wipe(f.atMillis(), hosts);
      case FaultSpec.Upgrade f -> new FaultSpec.Upgrade(f.atMillis(), hosts, f.config());
      case FaultSpec.Address _, FaultSpec.Partition _, FaultSpec.Flap _ -> fault;
      case FaultSpec.Block _, FaultSpec.Ring _, FaultSpec.Random _ -> fault;
    };
  }
}
