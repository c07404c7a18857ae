package io.weft.lab;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.dns.standby.SnapshotFile;
import io.weft.node.lifecycle.AgentProgram;
import io.weft.vxlan.detached.EncryptorProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** Controls the agents, disks and clocks of a running lab. */
final class LabHosts {
  private final LabDirectory folder;
  private final LabStore store;
  private final AgentProgram program;

  LabHosts(LabDirectory folder, LabStore store, AgentProgram program) {
    this.folder = folder;
    this.store = store;
    this.program = program;
  }

  LabView kill(int... hosts) throws IOException {
    return end(ProcessRef.SIGKILL, hosts);
  }

  LabView terminate(int... hosts) throws IOException {
    return end(ProcessRef.SIGTERM, hosts);
  }

  private LabView end(int signal, int... hosts) throws IOException {
    return store.update(state -> {
      List<ProcessRef> agents =
          Arrays.stream(hosts)
              .mapToObj(host -> state.host(host).agent())
              .filter(Objects::nonNull)
              .toList();
      agents.forEach(agent -> agent.signal(signal));
      // A stopped process handles the signal only after SIGCONT.
      agents.forEach(agent -> agent.signal(ProcessRef.SIGCONT));
      agents.forEach(LabAgents::awaitGone);
      return state;
    });
  }

  LabView cutPower(int... hosts) throws IOException {
    List<LabDisk> disks = disks(hosts);
    for (LabDisk disk : disks) {
      disk.thaw(); // a process blocked on a frozen disk cannot exit
    }
    kill(hosts);
    return store.update(state -> {
      for (int host : hosts) {
        new SnapshotFile(folder.socket(host)).delete();
        try (NetworkNamespace namespace = state.host(host).namespace().open()) {
          namespace.call(EncryptorProcess::all).forEach(EncryptorProcess::end);
        }
      }
      for (LabDisk disk : disks) {
        disk.cutPower();
      }
      return state;
    });
  }

  LabView stall(int millis, int... hosts) throws IOException {
    List<LabDisk> disks = disks(hosts);
    return store.update(state -> {
      try {
        for (LabDisk disk : disks) {
          disk.freeze();
        }
        LabProcesses.pause(millis);
      } finally {
        for (LabDisk disk : disks) {
          disk.thaw();
        }
      }
      return state;
    });
  }

  private List<LabDisk> disks(int... hosts) {
    List<LabDisk> disks = Arrays.stream(hosts).mapToObj(folder::disk).toList();
    if (!disks.stream().allMatch(LabDisk::exists)) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "the hosts of this lab share the machine's disk: create the lab with --disks");
    }
    return disks;
  }

  LabView stop(int... hosts) throws IOException {
    return signal(hosts, ProcessRef.SIGSTOP);
  }

  LabView cont(int... hosts) throws IOException {
    return signal(hosts, ProcessRef.SIGCONT);
  }

  private LabView signal(int[] hosts, int signal) throws IOException {
    return store.update(state -> {
      Arrays.stream(hosts)
          .mapToObj(host -> state.runningAgent(host))
          .toList()
          .forEach(agent -> agent.signal(signal));
      return state;
    });
  }

  LabView start(int... hosts) throws IOException {
    return store.update(state -> {
      List<LabState.Host> started = new ArrayList<>();
      for (int host : hosts) {
        if (!isRunning(state, host)) {
          started.add(state.host(host));
        }
      }
      LabState next = state;
      for (int i = 0; i < started.size(); i++) {
        LabState.Host host = started.get(i);
        started.set(i, host.withAgent(LabAgents.start(folder, host, program)));
        next = next.with(started.get(i));
        folder.write(next);
      }
      started.forEach(host -> LabAgents.awaitAnswer(folder, host));
      return next;
    });
  }

  private static boolean isRunning(LabState state, int host) {
    ProcessRef agent = state.host(host).agent();
    return switch (agent == null ? ProcessRef.Condition.GONE : agent.condition()) {
      case RUNNING -> true;
      case STOPPED ->
          throw new ApiException(
              ErrorKind.NOT_FOUND_OR_FALSE,
              "the agent of host "
                  + host
                  + " is frozen: resume it with 'weft lab cont "
                  + host
                  + "'");
      case GONE -> false;
    };
  }

  LabView clock(long millis, int... hosts) throws IOException {
    return store.update(state -> {
      for (int number : hosts) {
        LabClock clock = folder.clock(state.host(number).host());
        if (!clock.exists()) {
          throw new ApiException(
              ErrorKind.REFUSED,
              "the agents of this lab share the machine's clock: create the lab with --clocks");
        }
        clock.set(millis);
      }
      return state;
    });
  }

  LabView rejoin(int... hosts) throws IOException {
    return store.update(state -> {
      LabSetup setup = new LabSetup(folder, program);
      LabState next = state;
      for (int number : hosts) {
        LabState.Host started = setup.rejoin(next, number);
        next = next.with(started);
        folder.write(next);
        LabAgents.awaitAnswer(folder, started);
      }
      return next;
    });
  }
}
