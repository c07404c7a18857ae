package io.weft.node.resource.members;

import io.weft.gossip.Member;
import io.weft.linux.ip.IpAddress;
import io.weft.node.api.view.TopologyHostView;
import io.weft.node.api.view.TopologyView;
import io.weft.node.control.CoreClient;
import io.weft.node.http.Route;
import io.weft.overlay.agent.query.PeerQueries;
import io.weft.overlay.agent.routing.Reachability;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.config.EffectiveConfig;
import io.weft.overlay.config.Origin;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.registry.Host;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Serves the cluster's shape. Labels and settings pass an allowlist, as they may hold secrets. */
public record TopologyResource(CoreClient calls, EffectiveConfig config) {
  private static final Set<String> LABELS =
      Set.of(Routing.REGION_LABEL, Routing.ZONE_LABEL, Routing.GATEWAY_LABEL);
  private static final Pattern SETTINGS = Pattern.compile("(gossip|mesh|raft)\\.(?!port).*");

  @Route(
      value = "GET /v1/topology",
      summary = "Get the cluster's topology",
      description =
          "Returns each host's region, zone, NAT and broken links, and this agent's protocol settings.")
  public TopologyView getTopology() {
    SortedMap<String, String> settings = new TreeMap<>();
    config.entries().stream()
        .filter(entry -> !(entry.origin() instanceof Origin.Default))
        .filter(entry -> SETTINGS.matcher(entry.key()).matches())
        .forEach(entry -> settings.put(entry.key(), entry.value()));
    return new TopologyView(calls.peers(TopologyResource::hosts), settings);
  }

  private static List<TopologyHostView> hosts(PeerQueries core) {
    Map<Long, Member> members = new HashMap<>();
    core.members().forEach(member -> members.put(member.id().prefix(), member));
    return core.registry().hosts().stream()
        .filter(host -> core.registry().active(host.id()))
        .map(host -> view(core, host, members))
        .toList();
  }

  private static TopologyHostView view(PeerQueries core, Host host, Map<Long, Member> members) {
    Member member = members.get(host.id().prefix());
    SortedMap<String, String> labels =
        member == null ? new TreeMap<>() : new TreeMap<>(member.labels());
    labels.keySet().retainAll(LABELS);
    Reachability reach = core.reachability(host.id());
    byte[] nat = reach.natAddress().toByteArray();
    HostRecord record = core.host(host.id());
    return new TopologyHostView(
        host.id().hex(),
        member == null ? host.name() : member.name(),
        member != null && member.present(),
        labels,
        reach.relay(),
        nat.length == 4 || nat.length == 16 ? IpAddress.ofBytes(nat).toString() : null,
        record == null ? 0 : record.espPort(),
        reach.udpBlocked(),
        reach.unreachable().stream()
            .map(members::get)
            .filter(Objects::nonNull)
            .map(peer -> peer.id().hex())
            .toList(),
        host.grant().isWorker());
  }
}
