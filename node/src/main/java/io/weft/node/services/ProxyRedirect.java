package io.weft.node.services;

import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.conntrack.ConntrackEntry;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPort;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.RuleWriter;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.linux.nftables.TableReconciler;
import io.weft.node.services.ProxyFlows.Port;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.desired.PortRange.Protocol;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ReconcileDepth;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Redirects published ports to the proxy's ephemeral ones. The kernel removes the table when the
 * agent dies, so it never leads to another program that gets such a port.
 */
final class ProxyRedirect implements AutoCloseable {
  private static final Table TABLE = Table.inet("weft-proxy");
  private static final String PORTS = "ports";

  private final Kernel host;
  private final LinuxNftables nftables = new LinuxNftables(Runnable::run, false);
  private final TableReconciler table = new TableReconciler(nftables, TABLE, true);
  private CompletableFuture<Void> purge = CompletableFuture.allOf();

  /**
   * The proxy's port for each published port. A conntrack purge reads this later, on another
   * thread.
   */
  private volatile Map<Port, Integer> targets = Map.of();

  ProxyRedirect(Kernel host) {
    this.host = host;
  }

  List<ApplyFailure> apply(Map<Port, Integer> next, ReconcileDepth depth) {
    if (!next.equals(targets)
        || (depth == ReconcileDepth.RESYNC && purge.isCompletedExceptionally())) {
      table.apply(next, rules -> render(rules, next));
      Set<Port> affected = new HashSet<>(targets.keySet());
      affected.addAll(next.keySet());
      targets = next;
      purge = purgeUdp(affected);
    }
    if (!purge.isCompletedExceptionally()) {
      return List.of();
    }
    String cause = purge.exceptionNow().getMessage();
    return List.of(new ApplyFailure(null, "cannot delete stale UDP flows: " + cause));
  }

  private static void render(Ruleset rules, Map<Port, Integer> ports) {
    if (ports.isEmpty()) {
      return;
    }
    ports.forEach((port, target) ->
        sentTo(rules, port, port.number()).nat().to(port.ip().toInetAddress(), target));
    // A client that calls the ephemeral port would avoid the firewall's rules for the published
    // one.
    ports.forEach((port, target) -> sentTo(rules, port, target).drop());
    for (int hook : List.of(TableChange.PREROUTING, TableChange.OUTPUT)) {
      String chain = "to-proxy-" + hook;
      rules.natChain(chain, hook, KernelIds.CHAIN_PROXY_DNAT);
      // A program that has the published port keeps it.
      if (hook == TableChange.PREROUTING && LinuxNftables.supportsSocketMatch()) {
        ports.keySet().stream()
            .map(Port::number)
            .distinct()
            .forEach(number -> rules.rule(chain).toPorts(number, number).toSocket().accept());
      }
      rules.rule(chain).family(true).toHost().jump(PORTS);
    }
  }

  private static RuleWriter sentTo(Ruleset rules, Port port, int number) {
    return rules
        .rule(PORTS)
        .to(port.ip().toInetAddress())
        .protocol(port.protocol().number())
        .toPorts(number, number);
  }

  /**
   * Deletes these ports' stale UDP conntrack entries. A busy UDP flow never expires, so it would
   * stay with the previous agent's port.
   */
  private CompletableFuture<Void> purgeUdp(Set<Port> affected) {
    if (affected.stream().noneMatch(port -> port.protocol() == Protocol.UDP)) {
      return CompletableFuture.allOf();
    }
    Conntrack.Filter udp = new Conntrack.Filter(Protocol.UDP.number(), 0, 0, 0);
    return host.conntrack().purge(udp, entry -> isStale(entry, affected));
  }

  private boolean isStale(ConntrackEntry entry, Set<Port> affected) {
    IpPort called = entry.destination();
    IpPort reached = entry.translatedDestination();
    Port port = new Port(Protocol.UDP, IpAddress.of(called.ip()), called.port());
    return affected.contains(port)
        && reached.ip().equals(called.ip())
        && reached.port() != targets.getOrDefault(port, called.port());
  }

  @Override
  public void close() {
    nftables.close();
  }
}
