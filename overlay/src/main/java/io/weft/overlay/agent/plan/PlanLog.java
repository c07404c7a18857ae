package io.weft.overlay.agent.plan;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpAddress;
import io.weft.overlay.agent.control.RegistryUpdate;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Debug lines: {@code plan-input} for each cause, then {@code plan-change} for each effect. */
final class PlanLog {
  private static final Logger LOG = LoggerFactory.getLogger(PlanLog.class);

  private final Function<NodeId, String> names;
  private ClusterEndpoints logged = ClusterEndpoints.NONE;

  PlanLog(Function<NodeId, String> names) {
    this.names = names;
  }

  void registryUpdated(RegistryUpdate update) {
    if (LOG.isDebugEnabled() && update.changesMoreThanHosts()) {
      LOG.debug(
          "event=plan-input registry={} reset={} changes={}",
          update.index(),
          update.reset(),
          update.changes().stream()
              .map(change -> change.getClass().getSimpleName())
              .distinct()
              .toList());
    }
  }

  void endpoints(ClusterEndpoints now) {
    if (LOG.isDebugEnabled()) {
      now.diff(
          logged,
          (host, e) -> endpoint("removed", host, e),
          (host, e) -> endpoint("added", host, e));
    }
    logged = now;
  }

  private void endpoint(String change, NodeId host, EndpointRecord endpoint) {
    LOG.debug(
        "event=plan-input endpoint={} change={} host={} vni={} ips={}",
        endpoint.id(),
        change,
        names.apply(host),
        endpoint.vni(),
        endpoint.ips().stream().map(IpAddress::of).toList());
  }

  void planned(long version, boolean hostsChanged, @Nullable DesiredState last, DesiredState now) {
    if (!LOG.isDebugEnabled()) {
      return;
    }
    String prefix =
        "event=plan-change version="
            + version
            + " cause="
            + (hostsChanged ? "cluster" : "endpoints");
    DesiredState before = last == null ? DesiredState.empty(now.localVtep()) : last;
    tunnels(now)
        .diff(
            tunnels(before),
            (peer, old, tunnel) ->
                LOG.debug("{} tunnel={} change={}", prefix, peer, verb(old, tunnel)));
    networks(now)
        .diff(
            networks(before),
            (vni, old, network) -> {
              LOG.debug("{} vni={} change={}", prefix, vni, verb(old, network));
              if (old != null && network != null) {
                network
                    .portsByDevice()
                    .diff(
                        old.portsByDevice(),
                        (port, was, is) ->
                            LOG.debug("{} port={} change={}", prefix, port, verb(was, is)));
                network
                    .fdb()
                    .diff(
                        old.fdb(),
                        (mac, was, is) ->
                            LOG.debug("{} fdb={} change={}", prefix, mac, verb(was, is)));
                network
                    .neighbours()
                    .diff(
                        old.neighbours(),
                        (ip, was, is) ->
                            LOG.debug(
                                "{} neighbour={} change={}",
                                prefix,
                                IpAddress.of(ip),
                                verb(was, is)));
              }
            });
  }

  private static PersistentMap<IpAddress, DesiredTunnel> tunnels(DesiredState state) {
    return PersistentMap.index(state.tunnels(), tunnel -> IpAddress.of(tunnel.peer()));
  }

  private static PersistentMap<Integer, DesiredNetwork> networks(DesiredState state) {
    return PersistentMap.index(state.networks(), DesiredNetwork::vni);
  }

  private static String verb(@Nullable Object before, @Nullable Object after) {
    return before == null ? "added" : after == null ? "removed" : "updated";
  }
}
