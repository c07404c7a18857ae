package io.weft.simulator.fleet.model;

import io.weft.overlay.consensus.ConsensusEngine;
import io.weft.overlay.consensus.ConsensusListener;
import io.weft.overlay.consensus.EraEngine;
import io.weft.overlay.consensus.StateMachine;
import io.weft.overlay.registry.atomix.AtomixEngine;
import io.weft.overlay.registry.atomix.EngineConfig;
import io.weft.raft.RaftRuntime;

/** The Raft log of each recovery epoch, on a simulated disk. */
final class HostLogs implements EraEngine.Logs {
  private final EngineConfig config;
  private final RaftRuntime runtime;
  private final HostDisk disk;

  HostLogs(EngineConfig config, RaftRuntime runtime, HostDisk disk) {
    this.config = config;
    this.runtime = runtime;
    this.disk = disk;
  }

  @Override
  public long era() {
    return disk.era();
  }

  @Override
  public void begin(long era) {
    disk.beginEra(era);
  }

  @Override
  public ConsensusEngine open(long era, StateMachine machine, ConsensusListener listener) {
    return new AtomixEngine(config, runtime, disk.log(era), machine, listener);
  }

  @Override
  public void close(ConsensusEngine engine) {
    RaftRuntime.install(runtime); // closes synchronously on this thread
    try {
      engine.close();
    } finally {
      RaftRuntime.install(null);
    }
  }
}
