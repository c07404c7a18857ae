package io.weft.overlay.dns;

import static io.weft.overlay.dns.Lookup.Miss.FORWARD;
import static io.weft.overlay.dns.Lookup.Miss.NXDOMAIN;
import static io.weft.overlay.dns.QueryType.A;
import static io.weft.overlay.dns.QueryType.AAAA;
import static io.weft.overlay.dns.QueryType.PTR;
import static io.weft.overlay.dns.QueryType.SRV;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.Network;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.PortRange;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class ZoneTest {
  private static final NodeId HOST = NodeId.ofBytes(new byte[NodeId.BYTES]);
  private static final List<Network> NETWORKS = List.of(network("red.prod", 2), network("blue", 1));
  private static final Lookup NODATA = new Lookup.Found(List.of());

  private final Zone zone =
      zoneOf(
          endpoint(1, 1, "App_web.1", "web", "WEB"),
          endpoint(1, 2, "app_web.2", "web"),
          endpoint(1, 3, "db", "db.red.prod.weft", "db.red.prod"),
          endpoint(2, 4, "db"),
          endpoint(2, 5, "cache"));

  @Test
  void resolvesEveryFormOfANameInAnyCase() {
    for (String name :
        List.of("app_web.1", "APP_WEB.1.", "app_web.1.blue", "app_web.1.Blue.WEFT.")) {
      assertThat(records(zone, name, A)).containsExactly(address("10.1.0.1"));
      assertThat(records(zone, name, AAAA)).containsExactly(address("fd01::1"));
    }
  }

  @Test
  void listsEachReplicaOnce() {
    assertThat(records(zone, "web", A))
        .containsExactlyInAnyOrder(address("10.1.0.1"), address("10.1.0.2"));
  }

  @Test
  void aSharedNameListsItsReadiestEndpointsAndAnOwnNameAlwaysResolves() {
    EndpointRecord starting = in("starting", endpoint(1, 2, "new", "web"));
    EndpointRecord draining = in("draining", endpoint(1, 3, "old", "web"));
    EndpointRecord unhealthy = in("unhealthy", endpoint(1, 4, "bad", "web"));
    Zone all = zoneOf(endpoint(1, 1, "good", "web"), starting, draining, unhealthy);
    for (String name : List.of("web", "web.blue", "web.blue.weft")) {
      assertThat(records(all, name, A)).containsExactly(address("10.1.0.1"));
    }
    assertThat(records(all, "web", SRV)).isEqualTo(records(all, "good", SRV));
    assertThat(records(all, "new", A)).containsExactly(address("10.1.0.2"));
    assertThat(records(all, "old", A)).containsExactly(address("10.1.0.3"));
    assertThat(records(zoneOf(starting, draining), "web", A)).containsExactly(address("10.1.0.3"));
    assertThat(records(zoneOf(starting, unhealthy), "web", A)).hasSize(2);
  }

  @Test
  void aReplicaFindsItsPeersBeforeTheyAreReady() {
    EndpointRecord self = in("starting", endpoint(1, 2, "b", "db"));
    Zone own =
        zoneOf(
                endpoint(1, 1, "a", "db"),
                self,
                in("starting", endpoint(1, 3, "c", "db")),
                in("draining", endpoint(1, 4, "d", "db")))
            .with(new Preferences(Map.of(), Map.of(), Set.of(), Map.of(), Map.of(), HOST))
            .searchedAs(
                List.of(
                    new Attachment(
                        "blue",
                        self.ips().getFirst(),
                        Map.of(),
                        Map.of(),
                        false,
                        false,
                        List.of())));
    for (String name : List.of("db", "db.blue.weft")) {
      assertThat(records(own, name, A))
          .containsExactlyInAnyOrder(address("10.1.0.1"), address("10.1.0.2"), address("10.1.0.3"));
    }
  }

  private static EndpointRecord in(String state, EndpointRecord endpoint) {
    return endpoint.withLabels(new TreeMap<>(Map.of(WeftLabels.STATE, state)));
  }

  @Test
  void onlyTheFullNameSelectsItsNetworkDespiteAliases() {
    assertThat(records(zone, "db", A)).containsExactly(address("10.1.0.3"));
    assertThat(records(zone, "db.red.prod", A)).containsExactly(address("10.1.0.3"));
    assertThat(records(zone, "cache.red.prod", A)).containsExactly(address("10.2.0.5"));
    assertThat(records(zone, "db.red.prod.weft", A)).containsExactly(address("10.2.0.4"));
  }

  @Test
  void resolvesEveryFormOnTheDefaultNetwork() {
    var endpoints = List.of(endpoint(1, 1, "db", "a.b"));
    Zone weft =
        Zone.EMPTY.rebuild(
            List.of(network("weft", 1)), ClusterEndpoints.NONE.with(HOST, endpoints));
    for (String suffix : List.of("", ".weft", ".weft.weft")) {
      for (String name : List.of("db", "a.b")) {
        assertThat(records(weft, name + suffix, A)).containsExactly(address("10.1.0.1"));
        assertThat(records(weft, "_http._tcp." + name + suffix, SRV)).hasSize(1);
      }
    }
    assertThat(weft.lookup("x.weft", A)).isEqualTo(NXDOMAIN);
  }

  @Test
  void searchesLinksThenNetworksInTheEnginesOrder() {
    Attachment bridge =
        new Attachment(
            "own",
            InetAddress.ofLiteral("172.18.0.2"),
            Map.of(),
            Map.of("db", "", "sql", "", "x.weft", ""),
            false,
            false,
            List.of());
    Attachment blue =
        new Attachment(
            "blue2",
            InetAddress.ofLiteral("10.1.0.9"),
            Map.of("sql", "db", "web", "stopped"),
            Map.of(),
            false,
            false,
            List.of());
    Zone bridgeFirst = zone.searchedAs(List.of(bridge, blue));
    for (String name : List.of("db", "db.own", "x.weft", "web")) {
      assertThat(bridgeFirst.lookup(name, A)).as(name).isEqualTo(FORWARD);
    }
    for (String name : List.of("sql", "sql.blue2", "db.blue", "db.blue2", "db.blue.weft")) {
      assertThat(records(bridgeFirst, name, A)).as(name).containsExactly(address("10.1.0.3"));
    }
    assertThat(records(zone.searchedAs(List.of(blue, bridge)), "db", A))
        .containsExactly(address("10.1.0.3"));
  }

  @Test
  void hidesOtherNetworks() {
    Zone blue = zone.restrictTo(Set.of("id1"));
    assertThat(blue.lookup("cache", A)).isEqualTo(FORWARD);
    assertThat(blue.lookup("cache.red.prod.weft", A)).isEqualTo(NXDOMAIN);
    assertThat(blue.lookup("red.prod.weft", A)).isEqualTo(NXDOMAIN);
    assertThat(blue.lookup("5.0.2.10.in-addr.arpa", PTR)).isEqualTo(FORWARD);
  }

  @Test
  void distinguishesNodataNxdomainAndForeignNames() {
    for (String name :
        List.of("db", "weft", "blue.weft", "prod.weft", "1.blue.weft", "_tcp.db.blue.weft")) {
      assertThat(zone.lookup(name, QueryType.OTHER)).as(name).isEqualTo(NODATA);
    }
    for (String name :
        List.of("x.blue.weft", "db.weft", "db.blue.weft.blue.weft", "9.0.1.10.in-addr.arpa")) {
      assertThat(zone.lookup(name, A)).as(name).isEqualTo(NXDOMAIN);
    }
    for (String name :
        List.of(".", "blue", "x.blue", "dbblue", "db.test", "xweft", "256.0.1.10.in-addr.arpa")) {
      assertThat(zone.lookup(name, A)).as(name).isEqualTo(FORWARD);
    }
  }

  @Test
  void srvTargetsIdentifySingleReplicas() {
    assertThat(records(zone, "_http._tcp.web", SRV))
        .hasSize(2)
        .allSatisfy(record -> {
          ZoneRecord.Srv srv = (ZoneRecord.Srv) record;
          assertThat(srv.port()).isEqualTo(80);
          assertThat(records(zone, srv.target(), A))
              .containsExactly(new ZoneRecord.Address(srv.addresses().getFirst()));
        });
    assertThat(records(zone, "_9000._udp.db.blue.weft", SRV)).hasSize(1);
    assertThat(zone.lookup("_80._udp.db", SRV)).isEqualTo(NXDOMAIN);
    assertThat(records(zone, "db", SRV)).hasSize(64);
  }

  @Test
  void neverPointsToANameThatCannotBeEncoded() {
    Zone odd = zoneOf(endpoint(1, 1, "x".repeat(64)), endpoint(1, 2, "a..b"));
    assertThat(odd.lookup("1.0.1.10.in-addr.arpa", PTR)).isEqualTo(NXDOMAIN);
    assertThat(odd.lookup("2.0.1.10.in-addr.arpa", PTR)).isEqualTo(NXDOMAIN);
  }

  @Test
  void incrementalRebuildsFollowRandomChanges() {
    Random random = new Random(1);
    Map<Integer, EndpointRecord> live = new TreeMap<>();
    Zone current = zone;
    for (int step = 0; step < 500; step++) {
      int number = random.nextInt(60);
      live.put(number, endpoint(1, number, "n" + random.nextInt(3)));
      live.remove(random.nextInt(60));
      current = current.rebuild(NETWORKS, ClusterEndpoints.NONE.with(HOST, live.values()));
      assertThat(records(current, "n0", A))
          .hasSameElementsAs(
              live.values().stream()
                  .filter(e -> e.name().equals("n0"))
                  .map(e -> new ZoneRecord.Address(e.ips().getFirst()))
                  .toList());
    }
    assertThat(zone.lookup("n0", A)).as("the first snapshot").isEqualTo(FORWARD);
  }

  @Test
  void theLongestScopeDecidesAndAHostLocalNameStaysPrivate() {
    var scopes =
        List.of(
            new DnsRecordSet("blue", "*.node", DnsRecordSet.Type.SCOPE, List.of("host")),
            new DnsRecordSet("blue", "db.node", DnsRecordSet.Type.SCOPE, List.of("cluster")));
    var custom = Map.of("blue", new CustomNames("blue", scopes));
    Zone elsewhere =
        zoneOf(endpoint(1, 1, "cache.node", "db.node"), endpoint(2, 2, "cache.node"))
            .with(
                new Preferences(
                    Map.of(),
                    Map.of(),
                    Set.of(HOST),
                    custom,
                    Map.of(),
                    new NodeId("ab".repeat(32))));
    assertThat(records(elsewhere, "db.node", A)).containsExactly(address("10.1.0.1"));
    for (String name : List.of("cache.node", "never.started.node", "_http._tcp.cache.node")) {
      Lookup result = elsewhere.lookup(name, A);
      assertThat(result).as(name).isEqualTo(Lookup.Miss.PRIVATE);
      assertThat(Zone.yieldsToUpstream(name, A, result)).isFalse();
    }
  }

  private static List<ZoneRecord> records(Zone zone, String name, QueryType type) {
    return zone.lookup(name, type) instanceof Lookup.Found found ? found.records() : List.of();
  }

  private static ZoneRecord address(String text) {
    return new ZoneRecord.Address(InetAddress.ofLiteral(text));
  }

  private static Zone zoneOf(EndpointRecord... endpoints) {
    return Zone.EMPTY.rebuild(NETWORKS, ClusterEndpoints.NONE.with(HOST, List.of(endpoints)));
  }

  private static Network network(String name, int vni) {
    return new Network(
        name,
        "id" + vni,
        vni,
        IpPrefix.parseSubnet("10." + vni + ".0.0/16"),
        IpPrefix.parseSubnet("fd0" + vni + "::/64"),
        1400,
        24,
        112,
        null);
  }

  private static EndpointRecord endpoint(int vni, int number, String name, String... aliases) {
    return new EndpointRecord(
        "%012x".formatted(number),
        name,
        "id" + vni,
        vni,
        List.of(
            InetAddress.ofLiteral("10." + vni + ".0." + number),
            InetAddress.ofLiteral("fd0" + vni + "::" + number)),
        new MacAddress(number),
        new TreeMap<>(),
        1,
        List.of(aliases),
        List.of(PortRange.parse("tcp/80"), PortRange.parse("udp/1000-9000")));
  }
}
