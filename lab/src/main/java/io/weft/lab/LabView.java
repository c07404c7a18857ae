package io.weft.lab;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The output of {@code weft lab status}.
 *
 * @param cuts sender and receiver pairs whose packets are dropped
 * @param cutOnly the protocol that cuts drop; null for all
 * @param lossPercent by host
 */
public record LabView(
    String name,
    String driver,
    int underlayMtu,
    List<Host> hosts,
    List<Direction> cuts,
    @Nullable WireProtocol cutOnly,
    SortedMap<Integer, Double> lossPercent,
    List<Nat> nats) {

  /** A NAT and its public address. */
  public record Nat(String address, NatOptions options) {}

  /**
   * One host.
   *
   * @param pid null without an agent
   * @param userns null for the initial user namespace
   * @param state "running", "stopped" (SIGSTOP) or "dead"
   */
  public record Host(
      int host,
      @Nullable Integer pid,
      String netns,
      @Nullable String userns,
      String address,
      String socket,
      String log,
      String dataDir,
      String state) {}

  static LabView of(LabState state) {
    return new LabView(
        state.name(),
        state.driver(),
        state.underlayMtu(),
        state.hosts().stream().map(LabView::host).toList(),
        state.cuts(),
        state.cutOnly(),
        state.lossPercent(),
        state.nats().stream().map(nat -> new Nat(nat.address(), nat.options())).toList());
  }

  private static Host host(LabState.Host host) {
    ProcessRef agent = host.agent();
    ProcessRef.Condition condition = agent == null ? ProcessRef.Condition.GONE : agent.condition();
    return new Host(
        host.host(),
        agent == null || condition == ProcessRef.Condition.GONE ? null : agent.pid(),
        host.namespace().netns(),
        host.namespace().userns(),
        host.address(),
        host.socket(),
        LabDirectory.logBeside(host.socket()).toString(),
        LabDirectory.dataBeside(host.socket()).toString(),
        switch (condition) {
          case RUNNING -> "running";
          case STOPPED -> "stopped";
          case GONE -> "dead";
        });
  }
}
