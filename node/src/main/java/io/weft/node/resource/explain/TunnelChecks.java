package io.weft.node.resource.explain;

import io.weft.gossip.Member;
import io.weft.linux.ip.IpAddress;
import io.weft.node.api.view.PingView;
import io.weft.node.api.view.StepView;
import io.weft.node.api.view.TransitionView;
import io.weft.node.control.CoreClient;
import io.weft.node.dataplane.TunnelHealthMonitor;
import io.weft.node.resource.tunnels.TunnelOpener;
import io.weft.overlay.agent.query.PeerQueries;
import io.weft.overlay.tunnelhealth.SelectedPath;
import io.weft.overlay.tunnelhealth.WatchedPeer;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.driver.EspOverhead;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;

/**
 * Checks the link, keys, tunnel and path MTU to a peer, with fresh probes rather than cached state.
 */
final class TunnelChecks {
  private static final int TRIES = 3;
  private static final long TIMEOUT_MILLIS = 700;
  private static final long SEARCH_TIMEOUT_MILLIS = 200;

  /**
   * The resolution of the path MTU search. ESP pads to this size, so a finer search finds nothing
   * more.
   */
  private static final int SEARCH_STEP_BYTES = 4;

  private final CoreClient calls;
  private final TunnelHealthMonitor tunnelHealth;

  TunnelChecks(CoreClient calls, TunnelHealthMonitor tunnelHealth) {
    this.calls = calls;
    this.tunnelHealth = tunnelHealth;
  }

  List<StepView> run(String peerId, int networkMtu) {
    Member member =
        calls.members().stream()
            .filter(m -> m.id().hex().equals(peerId))
            .findFirst()
            .orElseThrow(
                () -> new IllegalStateException("the other host is not a known member here"));
    TunnelOpener.open(calls, tunnelHealth, member.id());
    List<StepView> steps = new ArrayList<>(check(member, networkMtu));
    StepView last = steps.stream().filter(step -> !step.name().equals("mtu")).toList().getLast();
    steps.set(steps.indexOf(last), last.with(transitions(member)));
    return steps;
  }

  private List<TransitionView> transitions(Member member) {
    return calls.peers(core -> core.pathTransitions(member.id())).stream()
        .map(t ->
            new TransitionView(
                CoreClient.timestamp(t.atNanos()),
                t.from().label(),
                t.to().label(),
                t.path(),
                t.reason()))
        .toList();
  }

  private List<StepView> check(Member member, int networkMtu) {
    StepView link = link(member);
    if (!link.ok()) {
      return List.of(link);
    }
    var keys = new Expectation("key", "tunnel keys are agreed with " + member.name());
    WatchedPeer peer =
        calls.peers(PeerQueries::watchedPeers).stream()
            .filter(p -> p.id().equals(member.id()) && p.ready())
            .findFirst()
            .orElse(null);
    if (peer == null) {
      return List.of(
          link,
          keys.failed(
              "no keys yet",
              "see 'weft tunnels' and 'weft events' on both hosts; both or neither must encrypt"));
    }
    StepView key = keys.met(peer.encrypted() ? "agreed with " + peer.name() : "encryption is off");
    var tunnel = new Expectation("tunnel", peer.name() + " responds through the tunnel");
    OptionalDouble rtt =
        ping(peer, PingView.SMALL_BYTES, calls.stretched(TIMEOUT_MILLIS, 2), TRIES);
    if (rtt.isEmpty()) {
      return List.of(
          link,
          key,
          tunnel.failed(
              "no response from " + peer.name(),
              "check that %s is up, and allow %s to and from %s"
                  .formatted(
                      peer.name(),
                      tunnelHealth.text().needs(peer),
                      IpAddress.of(peer.path().home()))));
    }
    return List.of(
        link,
        key,
        tunnel.met(
            String.format(
                Locale.ROOT,
                "%s responds in %.1f ms, %s",
                peer.name(),
                rtt.getAsDouble(),
                path(peer))),
        mtu(peer, Math.min(networkMtu, peer.fullBytes()), rtt.getAsDouble()));
  }

  private static String path(WatchedPeer peer) {
    SelectedPath path = peer.path();
    return path.isDirect()
        ? path.describe()
        : "%s (a direct path needs UDP port %d between the hosts)"
            .formatted(path.describe(), peer.udpPort());
  }

  private StepView link(Member member) {
    var step = new Expectation("link", "TCP and UDP reach " + member.address());
    List<String> relays = calls.peers(core -> core.linkRelays(member.id()));
    if (!relays.isEmpty()) {
      return step.met("connected to %s via %s".formatted(member.name(), String.join(", ", relays)));
    }
    if (calls.peers(PeerQueries::links).stream()
        .noneMatch(l -> l.id().equals(member.id()) && l.up())) {
      return step.failed(
          "no connection to " + member.name(), CheckDispatcher.unreachableHint(member));
    }
    boolean workedAround =
        tunnelHealth.statuses().stream()
            .anyMatch(s -> s.peer().id().equals(member.id()) && !s.peer().path().isDirect());
    return member.degraded() && !workedAround
        ? step.failed(
            member.name() + " " + Member.DEGRADED_CAUSE,
            "allow UDP to and from " + member.address())
        : step.met("connected to " + member.name());
  }

  private StepView mtu(WatchedPeer peer, int mtu, double rttMillis) {
    var step = new Expectation("mtu", "packets of %d bytes reach %s".formatted(mtu, peer.name()));
    if (ping(peer, mtu, calls.stretched(TIMEOUT_MILLIS, 2), TRIES).isPresent()) {
      return step.met(step.expected());
    }
    long timeoutMillis = Math.min(TIMEOUT_MILLIS, SEARCH_TIMEOUT_MILLIS + Math.round(rttMillis));
    int passes = PingView.SMALL_BYTES;
    int fails = mtu;
    while (fails - passes > SEARCH_STEP_BYTES) {
      int size = (passes + fails) / 2;
      if (ping(peer, size, timeoutMillis, 2).isPresent()) {
        passes = size;
      } else {
        fails = size;
      }
    }
    return step.failed(
        "MTU black hole: packets over about %d bytes are lost".formatted(passes),
        "raise the underlay MTU on the path to %s to %d"
                .formatted(
                    IpAddress.of(peer.path().home()),
                    EspOverhead.outerBytes(mtu, peer.address(), peer.encrypted()))
            + (passes < DesiredNetwork.MIN_MTU ? "" : ", or wait for Weft to lower its own"));
  }

  private OptionalDouble ping(WatchedPeer peer, int bytes, long timeoutMillis, int tries) {
    OptionalDouble rtt = OptionalDouble.empty();
    for (int i = 0; i < tries && rtt.isEmpty(); i++) {
      rtt = tunnelHealth.pinger().ping(peer.address(), bytes, timeoutMillis);
    }
    return rtt;
  }
}
