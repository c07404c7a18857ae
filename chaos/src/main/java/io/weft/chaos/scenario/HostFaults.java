package io.weft.chaos.scenario;

import io.weft.chaos.cluster.LabCluster;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.nemesis.Retry;
import io.weft.node.api.view.LeaveRequest;
import io.weft.simulator.scenario.Effect;
import io.weft.simulator.scenario.FaultSpec;
import io.weft.simulator.scenario.Work;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import tools.jackson.databind.node.StringNode;

/** Injects the faults of processes, disks, clocks and addresses into a scenario's lab. */
final class HostFaults {
  private final ScenarioLab lab;
  private final LabCluster cluster;
  private final Map<String, Long> clockOffsets = new TreeMap<>();
  private final Map<String, String> originalConfigs = new TreeMap<>();
  private final List<FaultSpec> held = new ArrayList<>();

  /** Hosts that are down on purpose. */
  private final Set<String> stopped = new TreeSet<>();

  HostFaults(ScenarioLab lab) {
    this.lab = lab;
    cluster = lab.cluster();
  }

  /** The hosts whose agents should be running. */
  List<String> expected() {
    return cluster.hosts().stream().filter(host -> !stopped.contains(host)).toList();
  }

  /** Injects a fault, and returns what removes it. As in the simulator, dead hosts are skipped. */
  Runnable inject(FaultSpec fault) {
    List<String> named = lab.names(fault.hosts());
    List<String> alive = cluster.alive(named);
    switch (fault.effect()) {
      case Effect.Crash f -> {
        ifAny(alive, f.loseUnsynced() ? cluster::cutPower : cluster::kill);
        stopped.addAll(alive);
        return fault.forMillis() == 0 ? () -> {} : () -> restart(alive);
      }
      case Effect.Pause _ -> {
        ifAny(alive, cluster::freeze);
        return hold(fault, hosts -> ifAny(cluster.alive(hosts), cluster::thaw));
      }
      case Effect.FullDisk _ -> {
        alive.forEach(host -> cluster.fillDisk(host, true));
        return hold(fault, this::freeDisks);
      }
      case Effect.ClockJump f ->
          named.forEach(host ->
              cluster.putClocksOff(
                  List.of(host), clockOffsets.merge(host, f.byMillis(), Long::sum)));
      case Effect.Leave _ -> named.stream().filter(lab.running()::contains).forEach(this::leave);
      case Effect.Join _ -> restart(named);
      case Effect.Wipe _ -> named.forEach(this::wipe);
      case Effect.Upgrade f -> {
        named.forEach(host -> configure(host, f.config()));
        ifAny(alive, cluster::terminate);
        restart(alive);
      }
      case Effect.Address _ -> cluster.renumber(named);
      case Effect.Rebind _ ->
          ifAny(named.stream().filter(cluster::isBehindNat).toList(), cluster::rebind);
      default -> throw new IllegalArgumentException("not a host fault: " + fault);
    }
    return () -> {};
  }

  /** Releases only the hosts that no overlapping fault of the same kind still holds. */
  private Runnable hold(FaultSpec fault, Consumer<List<String>> release) {
    held.add(fault);
    return () -> {
      held.remove(fault);
      List<Integer> hosts = new ArrayList<>(fault.hosts());
      held.stream()
          .filter(other -> other.kind() == fault.kind())
          .map(FaultSpec::hosts)
          .forEach(hosts::removeAll);
      release.accept(lab.names(hosts));
    };
  }

  private void freeDisks(List<String> hosts) {
    cluster.alive(hosts).forEach(host -> cluster.fillDisk(host, false));
    restart(hosts.stream().filter(expected()::contains).toList());
  }

  void leave(String host) {
    cluster.client(host).leave(new LeaveRequest(true));
    stopped.add(host);
    Retry.until("the agent of " + host + " exits", () -> cluster.alive(List.of(host)).isEmpty());
  }

  /**
   * Joins the hosts that an operator has removed again, as the simulator does once no fault is
   * active.
   */
  void readmitRemoved() {
    List<String> running = lab.running();
    for (Work.RemoveHost removal : lab.scenario().steps(Work.RemoveHost.class)) {
      String host = lab.name(removal.host());
      if (running.contains(host)
          && running.stream()
              .filter(other -> !other.equals(host))
              .anyMatch(other ->
                  cluster.client(other).members().members().stream()
                      .filter(member -> member.name().equals(host))
                      .allMatch(member -> member.state().equals("left")))) {
        wipe(host);
      }
    }
  }

  private void wipe(String host) {
    cluster.kill(List.of(host));
    stopped.add(host);
    try {
      FileUtils.cleanDirectory(cluster.data(host).toFile());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    restart(List.of(host));
  }

  /**
   * Starts or joins the hosts that are down. A member that cannot start is a violation, but other
   * faults may legitimately prevent a join.
   */
  private void restart(List<String> hosts) {
    List<String> dead = cluster.in(hosts, Set.of(LiveCluster.State.DEAD));
    List<String> members =
        dead.stream()
            .filter(host -> Files.exists(cluster.data(host).resolve("identity/key.pem")))
            .toList();
    members.forEach(stopped::remove);
    cluster.start(members);
    cluster.join(dead.stream().filter(host -> !members.contains(host)).toList());
    dead.forEach(stopped::remove);
  }

  /**
   * Overrides settings in a host's configuration file, in which the lab writes one dotted key per
   * line.
   */
  private void configure(String host, Map<String, String> settings) {
    Path file = cluster.socket(host).resolveSibling("weft.yaml");
    try {
      String current = Files.readString(file);
      Stream<String> kept =
          originalConfigs
              .computeIfAbsent(host, _ -> current)
              .lines()
              .filter(line -> !settings.containsKey(line.split(":", 2)[0]));
      Stream<String> changed =
          settings.entrySet().stream()
              .map(setting -> setting.getKey() + ": " + StringNode.valueOf(setting.getValue()));
      Files.write(file, Stream.concat(kept, changed).toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void ifAny(List<String> hosts, Consumer<List<String>> action) {
    if (!hosts.isEmpty()) {
      action.accept(hosts);
    }
  }
}
