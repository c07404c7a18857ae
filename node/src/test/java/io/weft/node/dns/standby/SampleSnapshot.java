package io.weft.node.dns.standby;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.node.dns.state.DnsState;
import io.weft.overlay.dns.Attachment;
import io.weft.overlay.dns.CustomNames;
import io.weft.overlay.dns.EgressRules;
import io.weft.overlay.dns.EngineSandbox;
import io.weft.overlay.dns.Preferences;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.format.Manifest;
import io.weft.overlay.format.Resource;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.Service;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** A snapshot with every field set. Release 0.7.0 saved it as the resource {@code 0.7.0.dns}. */
final class SampleSnapshot {
  private static final NodeId SELF = new NodeId("a".repeat(64));
  private static final NodeId PEER = new NodeId("b".repeat(64));

  private SampleSnapshot() {}

  static Snapshot create() {
    EndpointRecord job = endpoint("job", 1);
    EndpointRecord db = endpoint("db", 2);
    var egress =
        new DnsState.Egress(new LocalEndpoint(job, "blue", "/ns/job", "eth0", true), rules());
    var clients =
        List.of(
            new DnsState.Client(job.id(), "/ns/job", "n1", job.mac(), true, false, egress),
            new DnsState.Client("/ns/plain", "n1", new MacAddress(3), false, true));
    var network =
        new Network(
            "blue",
            "n1",
            1,
            IpPrefix.parse("10.1.0.0/16"),
            IpPrefix.parse("fd01::/64"),
            1400,
            24,
            112,
            null,
            NetworkKind.OVERLAY);
    var wiki = new DnsRecordSet("blue", "wiki.test", DnsRecordSet.Type.A, List.of("10.9.9.9"));
    var names =
        new Preferences(
            Map.of(
                "sql",
                new Service("sql", "blue", IpAddress.parse("10.1.0.9"), null, null, List.of())),
            Map.of("sql", List.of(db)),
            Set.of(PEER),
            Map.of("blue", new CustomNames("blue", List.of(wiki))),
            Map.of("blue", Set.of(IpPrefix.parse("192.168.10.0/24"))),
            SELF);
    var neighbour = new Attachment.Container(List.of("shop-job", "job"), job.ips());
    var attachment =
        new Attachment(
            "shop",
            job.ips().getFirst(),
            Map.of("alias", "db"),
            Map.of("job", "shop"),
            false,
            true,
            List.of(neighbour));
    return new Snapshot(
        new DnsState(
            PersistentMap.index(clients, DnsState.Client::id),
            List.of(network),
            ClusterEndpoints.NONE.with(SELF, List.of(job)).with(PEER, List.of(db)),
            names,
            List.of()),
        Map.of(
            "/ns/job",
            new EngineSandbox(
                List.of(attachment),
                List.of(InetAddress.ofLiteral("fd00::53")),
                true,
                List.of(InetAddress.ofLiteral("10.89.0.1")))));
  }

  private static EgressRules rules() {
    Manifest manifest = new Manifest();
    manifest.read(
        "",
        "policies: [{name: p, network: blue, select: {app: job}, egress: [{domain: [example.com]}]}]");
    var policy = (Resource.OfPolicy) manifest.resources().getFirst();
    return EgressRules.of(List.of(policy.policy())).orElseThrow();
  }

  static EndpointRecord endpoint(String name, int number) {
    return new EndpointRecord(
        "%032x".formatted(number),
        name,
        "n1",
        1,
        List.of(InetAddress.ofLiteral("10.1.%d.%d".formatted(number / 256, number % 256))),
        new MacAddress(number),
        new TreeMap<>(Map.of("app", name)),
        7,
        List.of(),
        List.of());
  }
}
