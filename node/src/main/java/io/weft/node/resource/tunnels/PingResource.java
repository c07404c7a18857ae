package io.weft.node.resource.tunnels;

import io.weft.gossip.Member;
import io.weft.linux.ip.IpAddress;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.PingView;
import io.weft.node.control.CoreClient;
import io.weft.node.control.MemberLookup;
import io.weft.node.dataplane.TunnelHealthMonitor;
import io.weft.node.http.Param;
import io.weft.node.http.Route;
import io.weft.overlay.agent.query.ClusterQueries;
import io.weft.overlay.agent.query.PeerQueries;
import io.weft.overlay.tunnelhealth.WatchedPeer;
import io.weft.security.identity.NodeId;
import java.util.OptionalDouble;

/** Serves on-demand tunnel probes. */
public final class PingResource {
  private static final long DEFAULT_TIMEOUT_MILLIS = 2_000;

  private final CoreClient calls;
  private final TunnelHealthMonitor tunnelHealth;

  public PingResource(CoreClient calls, TunnelHealthMonitor tunnelHealth) {
    this.calls = calls;
    this.tunnelHealth = tunnelHealth;
  }

  @Route(
      value = "GET /v1/ping",
      summary = "Send one probe through a tunnel",
      description = "The probe takes the path of container traffic, and the peer's agent responds.")
  public PingView ping(
      @Param(name = "host", description = "A host name, ID or address.") String host,
      @Param(
              name = "size",
              min = PingView.SMALL_BYTES,
              description = "Bytes, from 64 (the default) to the tunnel MTU.")
          long size,
      @Param(
              name = "timeoutMillis",
              min = 1,
              max = 60_000,
              description = "Up to 60000; 2000 by default.")
          long timeoutMillis) {
    NodeId id = calls.cluster(core -> member(core, host));
    TunnelOpener.open(calls, tunnelHealth, id);
    WatchedPeer peer = calls.peers(core -> tunnel(core, id, host));
    if (size > peer.fullBytes()) {
      throw new ApiException(
          ErrorKind.USAGE, "size must be at most the tunnel MTU, " + peer.fullBytes());
    }
    int bytes = (int) Math.max(size, PingView.SMALL_BYTES);
    OptionalDouble rtt =
        tunnelHealth
            .pinger()
            .ping(
                peer.address(), bytes, timeoutMillis == 0 ? DEFAULT_TIMEOUT_MILLIS : timeoutMillis);
    return new PingView(
        peer.name(),
        IpAddress.of(peer.path().home()).toString(),
        tunnelHealth.text().needs(peer),
        bytes,
        rtt.isPresent() ? rtt.getAsDouble() : null,
        rtt.isPresent() ? null : cause(peer));
  }

  private String cause(WatchedPeer peer) {
    return tunnelHealth.statuses().stream()
        .filter(status -> status.peer().id().equals(peer.id()))
        .findFirst()
        .map(tunnelHealth.text()::fault)
        .orElse("timed out");
  }

  private static NodeId member(ClusterQueries core, String host) {
    NodeId id =
        core.members().stream()
            .filter(m -> m.present() && IpAddress.of(m.address().ip()).toString().equals(host))
            .map(Member::id)
            .findFirst()
            .orElseGet(() -> MemberLookup.find(core.members(), host));
    if (id.equals(core.self().id())) {
      throw new ApiException(ErrorKind.USAGE, host + " is the local host: specify another member");
    }
    return id;
  }

  private static WatchedPeer tunnel(PeerQueries core, NodeId id, String host) {
    return core.watchedPeers().stream()
        .filter(peer -> peer.id().equals(id))
        .findFirst()
        .orElseThrow(() ->
            new ApiException(
                ErrorKind.NOT_FOUND_OR_FALSE,
                "there is no tunnel to %s; run 'weft explain %s %s'"
                    .formatted(host, core.self().name(), host)));
  }
}
