package io.weft.simulator.fleet.model;

import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.consensus.ConsensusListener;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.security.identity.NodeId;

/** Forwards one run's Raft events to the host's core and to the checkers. */
final class EngineListener implements ConsensusListener {
  private final Machine host;
  private final long life;

  EngineListener(Machine host, long life) {
    this.host = host;
    this.life = life;
  }

  private boolean isCurrent() {
    return host.life() == life;
  }

  @Override
  public void send(NodeId to, byte[] message) {
    if (isCurrent()) {
      VoteMonitor.sends(host, to, message);
      host.environment().monitor().raftSent(message);
    }
    host.put(life, new HostInput.EngineSends(to, message));
  }

  @Override
  public void committed(long index, long timeMillis, byte[] command, byte[] result) {
    if (isCurrent()) {
      host.environment().monitor().committed(host.number(), index, timeMillis, command);
    }
    host.put(life, new HostInput.Committed(index, timeMillis, command));
  }

  @Override
  public void restored(long index, byte[] snapshot) {
    if (isCurrent()) {
      host.environment().monitor().restored(host.number(), index, snapshot);
    }
    host.put(life, new HostInput.Restored(index, snapshot));
  }

  @Override
  public void statusChanged(EngineStatus status) {
    if (isCurrent()) {
      switch (status.role()) {
        case FOLLOWER, CANDIDATE, LEADER -> host.disk().lostLog = false;
        case STOPPED, JOINING -> {}
      }
      host.environment().monitor().engineChanged(host.number(), status);
    }
    host.put(life, new HostInput.EngineChanged(status));
  }

  @Override
  public void failed(String cause) {
    host.engineEnded(life, cause);
  }

  @Override
  public void diskFailed(String cause) {
    host.put(life, new HostInput.EngineDiskFailed(cause));
  }
}
