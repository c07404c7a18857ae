package io.weft.chaos.service;

import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.HostNetwork;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.cluster.Namespace;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Refuses all faults on the processes, disks and networks of hosts that the run does not own. This
 * backs up the CLI's own check.
 */
abstract class ProtectedHosts implements LiveCluster {
  private static ClusterException refused() {
    return new ClusterException("this fault is not allowed on a live cluster: use a lab");
  }

  @Override
  public final Namespace newNamespace(String host) {
    throw refused();
  }

  @Override
  public final void kill(List<String> hosts) {
    throw refused();
  }

  @Override
  public final void kill(String host, Path process) {
    throw refused();
  }

  @Override
  public final void freeze(List<String> hosts) {
    throw refused();
  }

  @Override
  public final void thaw(List<String> hosts) {
    throw refused();
  }

  @Override
  public final void renumber(List<String> hosts) {
    throw refused();
  }

  @Override
  public final void putClocksOff(List<String> hosts, long millis) {
    throw refused();
  }

  @Override
  public final void join(List<String> hosts) {
    throw refused();
  }

  @Override
  public final Path process(String host) {
    throw refused();
  }

  @Override
  public final void fillDisk(String host, boolean full) {
    throw refused();
  }

  @Override
  public final void cutPower(List<String> hosts) {
    throw refused();
  }

  @Override
  public final void stallDisks(List<String> hosts, int millis) {
    throw refused();
  }

  @Override
  public final void install(String host, @Nullable Path launcher) {
    throw refused();
  }

  @Override
  public final HostNetwork network(String host) {
    throw refused();
  }

  @Override
  public final String address(String host) {
    throw refused();
  }

  @Override
  public final Path data(String host) {
    throw refused();
  }

  @Override
  public final boolean run(String host, String command) {
    throw refused();
  }

  @Override
  public final boolean runAmongProcesses(String host, String command) {
    throw refused();
  }

  @Override
  public final void partition(List<List<String>> groups, boolean oneWay, @Nullable String only) {
    throw refused();
  }

  @Override
  public final void lose(String host, int percent) {
    throw refused();
  }

  @Override
  public final void healCuts() {
    throw refused();
  }

  @Override
  public final void heal() {
    throw refused();
  }

  @Override
  public final boolean reaches(String from, String to, String protocol) {
    throw refused();
  }

  @Override
  public final Wire listen(String text) {
    throw refused();
  }
}
