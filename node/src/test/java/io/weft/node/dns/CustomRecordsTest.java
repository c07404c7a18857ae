package io.weft.node.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBufUtil;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.dns.DnsRig.Sandbox;
import io.weft.node.dns.state.DnsState;
import io.weft.node.dns.wire.Query;
import io.weft.node.testing.Netns;
import io.weft.overlay.dns.CustomNames;
import io.weft.overlay.dns.EgressRules;
import io.weft.overlay.dns.Preferences;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.Policy;
import io.weft.testing.Programs;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Custom records and forwarded zones, as dig sees them. */
@Tag("netns")
@Tag("ci")
final class CustomRecordsTest {
  /** Stands for an advertised subnet: its servers listen in the client's namespace. */
  private static final IpPrefix ROUTED = IpPrefix.parse("127.9.0.0/16");

  private DnsRig rig;
  private Sandbox client;
  private UpstreamServer upstream;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    rig = new DnsRig(directory);
    rig.addRecord("blue", "web");
    upstream = rig.keep(new UpstreamServer(rig.host, "127.0.0.2", 53));
    Files.writeString(rig.resolvConf, "nameserver 127.0.0.2");
    client = rig.sandbox();
    rig.attach(client, "blue", true);
  }

  @AfterEach
  void stop() throws Exception {
    if (rig != null) {
      rig.close();
    }
  }

  @Test
  void answersMatchDnsmasq() throws Exception {
    List<String> remote =
        List.of(
            "host-record=mail.far.test,192.0.2.9",
            "mx-host=mail.far.test,mx.mail.far.test,5",
            "cname=post.far.test,mail.far.test");
    dnsmasq(rig.host, "127.0.0.3", remote);
    List<String> all = new ArrayList<>(remote);
    all.addAll(
        List.of(
            "host-record=db.test,192.0.2.1,2001:db8::1",
            "host-record=one.apps.test,192.0.2.3",
            "address=/*.apps.test/192.0.2.2",
            "local=/*.apps.test/",
            "cname=sql.test,db.test",
            "cname=pg.test,sql.test",
            "cname=smtp.test,post.far.test",
            "srv-host=_pg._tcp.test,db.test,5432,10,20",
            "txt-record=note.test," + "x".repeat(300)));
    dnsmasq(client.namespace(), "127.0.0.11", all);
    define(
        "far.test FORWARD 127.0.0.3:5353",
        "db.test A 192.0.2.1",
        "db.test AAAA 2001:db8::1",
        "one.apps.test A 192.0.2.3",
        "*.apps.test A 192.0.2.2",
        "sql.test CNAME db.test",
        "pg.test CNAME sql.test",
        "smtp.test CNAME post.far.test",
        "_pg._tcp.test SRV 10 20 5432 db.test",
        "note.test TXT " + "x".repeat(300));
    StringBuilder questions = new StringBuilder(" sql.test CNAME");
    for (String name : "db sql pg smtp one.apps a.b.apps _pg._tcp note no.far".split(" ", -1)) {
      for (String type : List.of("A", "AAAA", "SRV", "TXT", "MX")) {
        questions.append(" ").append(name).append(".test ").append(type);
      }
    }
    for (String transport : List.of("+notcp", "+tcp")) {
      assertThat(summary(transport + questions))
          .contains("NXDOMAIN", "db.test. IN A 192.0.2.1")
          .containsExactlyElementsOf(summary("-p 5353 " + transport + questions));
    }
    assertThat(upstream.datagrams).hasValue(0);
  }

  @Test
  void otherTypesReverseNamesAndBlockedZonesMatchDnsmasq() throws Exception {
    dnsmasq(
        client.namespace(),
        "127.0.0.11",
        List.of(
            "host-record=db.test,192.0.2.1,2001:db8::1",
            "mx-host=db.test,mx.test,10",
            "ptr-record=9.2.0.192.in-addr.arpa,printer.test",
            "caa-record=db.test,0,issue,ca.test; account=1",
            "naptr-record=db.test,10,20,u,E2U+sip,!^(.*)$!sip:\\1@db.test!",
            "dns-rr=db.test,2,026e73047465737400",
            "dns-rr=db.test,6,026e73047465737400026d65047465737400ffffffff00000002000000030000000400000005",
            "dns-rr=db.test,65,00010000010003026832",
            "dns-rr=db.test,65280,01:ab",
            "cname=sql.test,db.test",
            "address=/ads.example/"));
    define(
        "test FORWARD none",
        "ads.example FORWARD none",
        "db.test A 192.0.2.1",
        "db.test AAAA 2001:db8::1",
        "db.test MX 10 mx.test",
        "9.2.0.192.in-addr.arpa PTR printer.test",
        "db.test CAA 0 issue \"ca.test; account=1\"",
        "db.test NAPTR 10 20 u E2U+sip !^(.*)$!sip:\\1@db.test! .",
        "db.test NS ns.test",
        "db.test SOA ns.test me.test 4294967295 2 3 4 5",
        "db.test RR 65 00010000010003026832,65280 01:AB",
        "sql.test CNAME db.test");
    StringBuilder questions = new StringBuilder("-x 192.0.2.1 -x 2001:db8::1 -x 192.0.2.9");
    for (String name : List.of("db.test", "sql.test", "no.test", "ads.example", "x.ads.example")) {
      for (String type : "A MX CAA NAPTR NS SOA TYPE65 TYPE65280 TYPE65281".split(" ", -1)) {
        questions.append(" ").append(name).append(" ").append(type);
      }
    }
    assertThat(summary(questions.toString()))
        .contains(
            "NXDOMAIN", "db.test. IN MX 10 mx.test.", "1.2.0.192.in-addr.arpa. IN PTR db.test.")
        .containsExactlyElementsOf(summary("-p 5353 " + questions));
    assertThat(upstream.datagrams).hasValue(0);
  }

  @Test
  void aZoneGetsTheOtherTypesButNeverRevealsAnOverriddenAddress() throws Exception {
    dnsmasq(
        rig.host,
        "127.0.0.3",
        List.of(
            "host-record=shop.test,www.shop.test,note.shop.test,198.51.100.1,2001:db8::1",
            "dns-rr=shop.test,65,00010000040004c6336401",
            "mx-host=shop.test,mx.test,10",
            "txt-record=_acme-challenge.shop.test,token",
            "txt-record=_acme-challenge.a.apps.shop.test,other"));
    define(
        "shop.test FORWARD 127.0.0.3:5353",
        "shop.test A 192.0.2.1",
        "*.shop.test A 192.0.2.1",
        "note.shop.test TXT hi",
        "*.apps.shop.test CNAME web",
        "usual.test FORWARD default",
        "usual.test A 192.0.2.1",
        "private.test A 192.0.2.1");
    assertThat(client.dig("+short shop.test MX")).isEqualTo("10 mx.test.");
    assertThat(client.dig("+short _acme-challenge.shop.test TXT")).isEqualTo("\"token\"");
    assertThat(client.dig("+short _acme-challenge.a.apps.shop.test TXT")).isEqualTo("\"other\"");
    for (String query :
        List.of(
            "shop.test AAAA",
            "shop.test TYPE65",
            "www.shop.test AAAA",
            "note.shop.test A",
            "usual.test AAAA",
            "usual.test.blue.weft MX",
            "private.test MX")) {
      assertThat(summary(query)).as(query).containsExactly("NOERROR");
    }
    assertThat(upstream.datagrams).hasValue(0);
    var _ = summary("usual.test MX usual.test SOA www.usual.test A");
    assertThat(upstream.datagrams).hasValue(3);
  }

  @Test
  void anEndpointCannotShadowARecord() {
    List.of("db", "db.blue", "x.apps.test", "x.far", "far").forEach(n -> rig.addRecord("blue", n));
    define("db A 192.0.2.1", "*.apps.test CNAME web", "web TXT hi", "far FORWARD 127.0.0.2");
    for (String name : List.of("DB", "db.blue", "db.blue.weft")) {
      assertThat(client.dig("+short " + name + " A " + name + " AAAA")).isEqualTo("192.0.2.1");
    }
    assertThat(client.dig("+short x.apps.test")).isEqualTo("web.blue.weft.\n10.1.0.1");
    assertThat(client.dig("+short x.far")).isEqualTo(UpstreamServer.ADDRESS);
    assertThat(client.dig("+short far")).isEqualTo("10.1.0.6");
  }

  @Test
  void chainsEndWithTheStatusOfTheirTarget() {
    define("out CNAME www.test", "x.gone CNAME nobody", "*.loop CNAME again.loop");
    assertThat(client.dig("+short out")).isEqualTo("www.test.\n" + UpstreamServer.ADDRESS);
    assertThat(summary("x.gone")).containsExactly("NXDOMAIN", "x.gone. IN CNAME nobody.blue.weft.");
    assertThat(summary("gone.blue.weft")).containsExactly("NOERROR");
    assertThat(summary("x.loop")).startsWith("SERVFAIL");
    assertThat(upstream.datagrams).hasValue(1);
  }

  @Test
  void largeAnswersAreTruncatedAndCompleteOverTcp() {
    IntStream.range(0, 30).forEach(_ -> rig.addRecord("blue", "many"));
    define("alias CNAME many", "big TXT " + "x".repeat(2000));
    assertThat(client.dig("+noedns +ignore alias")).contains(" tc ", "10.1.0.");
    assertThat(client.dig("+noedns +short alias")).hasLineCount(31);
    assertThat(client.dig("+ignore big TXT")).contains(" tc ");
    assertThat(client.dig("+short big TXT").replaceAll("[\" ]", "")).isEqualTo("x".repeat(2000));
  }

  @Test
  void aCnameThatLeavesAForwardedZoneIsFollowed() throws Exception {
    dnsmasq(
        rig.host,
        "127.0.0.6",
        List.of(
            "cname=app.corp.test,edge.corp.test",
            "cname=edge.corp.test,lb.cloud.example",
            "cname=db.corp.test,db.lab.test"));
    dnsmasq(rig.host, "127.0.0.7", List.of("host-record=db.lab.test,192.168.10.5"));
    define("corp.test FORWARD 127.0.0.6:5353", "lab.test FORWARD 127.0.0.7:5353");
    assertThat(client.dig("+short db.corp.test")).isEqualTo("db.lab.test.\n192.168.10.5");
    assertThat(client.dig("+short app.corp.test CNAME")).isEqualTo("edge.corp.test.");
    assertThat(upstream.datagrams).hasValue(0);
    for (String query : List.of("app.corp.test", "+tcp app.corp.test")) {
      assertThat(client.dig("+short " + query))
          .isEqualTo("edge.corp.test.\nlb.cloud.example.\n" + UpstreamServer.ADDRESS);
    }
  }

  @Test
  void theLongestZoneFailsOverAndNeverLeaks() throws Exception {
    rig.keep(rig.host.call(() -> new DatagramSocket(53, InetAddress.ofLiteral("127.0.0.4"))));
    rig.keep(new UpstreamServer(client.namespace(), "127.9.0.1", 53));
    define(
        "corp.test FORWARD 127.0.0.5",
        "eu.corp.test FORWARD 127.0.0.4,127.0.0.5,127.9.0.1",
        "west.weft FORWARD 127.9.0.1");
    for (String query : List.of("a.eu.corp.test", "+tcp eu.corp.test", "db.west.weft")) {
      assertThat(client.dig("+short " + query)).isEqualTo(UpstreamServer.ADDRESS);
    }
    assertThat(summary("a.corp.test")).containsExactly("SERVFAIL");
    assertThat(upstream.datagrams).hasValue(0);
    assertThat(rig.observed).as("the client could have forged these").isEmpty();
  }

  @Test
  void aFloodedDeadZoneLeavesOtherZonesAndNamesAlone() throws Exception {
    rig.keep(rig.host.call(() -> new DatagramSocket(53, InetAddress.ofLiteral("127.0.0.4"))));
    define("dead.test FORWARD 127.0.0.4", "corp.test FORWARD 127.0.0.2");
    DatagramSocket flood = rig.udp(client);
    DatagramSocket other = rig.udp(client);
    for (int i = 0; i < 600; i++) {
      DnsRig.send(flood, hexQuery("n" + i + ".dead.test"));
      assertThat(DnsRig.exchange(other, hexQuery(i % 2 == 0 ? "db.corp.test" : "www.test")))
          .endsWith("c0000207");
    }
  }

  private static String hexQuery(String name) {
    return ByteBufUtil.hexDump(Query.of(name, 1, 1).message());
  }

  @Test
  void bindsReferralsAreFollowedDownwardsOnly(@TempDir Path directory) throws Exception {
    String soa = "$TTL 60\n@ SOA ns.corp.test. me.corp.test. 1 60 60 60 60\n@ NS ns.far.test.\n";
    Files.writeString(
        directory.resolve("corp"),
        soa
            + """
            k8s NS ns.k8s
            ns.k8s A 127.0.0.7
            glueless NS ns.lab.test.
            dead NS ns.dead
            ns.dead A 127.0.0.9
            loop NS ns.loop
            ns.loop A 127.0.0.6
            alias CNAME api.k8s
            """);
    Files.writeString(directory.resolve("top"), soa + "lame NS ns.lame\nns.lame A 127.0.0.2\n");
    Files.writeString(
        directory.resolve("named.conf"),
        """
        options { directory "%s"; pid-file none; session-keyfile none; recursion no; dnssec-validation no;
          notify no; listen-on { 127.0.0.6; }; listen-on-v6 { none; }; };
        controls {};
        zone "corp.test" { type primary; file "corp"; };
        zone "top" { type primary; file "top"; };
        """
            .formatted(directory));
    Netns.sh(rig.host, "ip address add 127.0.0.6/8 dev lo");
    Process named =
        rig.host.call(
            Programs.command("named", "-g", "-n1", "-c", directory + "/named.conf")
                    .redirectErrorStream(true)
                ::start);
    rig.<AutoCloseable>keep(named::destroyForcibly);
    assertThat(named.inputReader().lines().anyMatch(line -> line.endsWith(" running"))).isTrue();
    rig.keep(new UpstreamServer(rig.host, "127.0.0.7", 53));
    define("corp.test FORWARD 127.0.0.6", "ns.lab.test A 127.0.0.7", "lame.top FORWARD 127.0.0.6");

    for (String name : List.of("api.k8s", "+tcp api.k8s", "api.glueless", "alias")) {
      assertThat(client.dig("+short " + name + ".corp.test"))
          .as(name)
          .endsWith(UpstreamServer.ADDRESS);
    }
    for (String name : List.of("a.dead.corp.test", "a.loop.corp.test", "a.lame.top")) {
      assertThat(summary(name)).as(name).containsExactly("SERVFAIL");
    }
    assertThat(summary("corp.test AAAA")).containsExactly("NOERROR");
    assertThat(upstream.datagrams).hasValue(0);

    define("corp.test FORWARD 127.0.0.6,127.0.0.7");
    assertThat(client.dig("+short a.dead.corp.test"))
        .as("from the second, recursive server")
        .isEqualTo(UpstreamServer.ADDRESS);
  }

  @Test
  void aServerThatForwardsBackDoesNotMultiplyTheQuery() throws Exception {
    var server =
        rig.keep(rig.host.call(() -> new DatagramSocket(53, InetAddress.ofLiteral("127.0.0.4"))));
    DatagramSocket back = rig.udp(client);
    AtomicInteger queries = new AtomicInteger();
    Thread.startVirtualThread(() -> {
      try {
        while (true) {
          DatagramPacket packet = new DatagramPacket(new byte[512], 512);
          server.receive(packet);
          queries.incrementAndGet();
          back.send(new DatagramPacket(packet.getData(), packet.getLength()));
        }
      } catch (IOException _) {
        // Closed by the test.
      }
    });
    define("corp.test FORWARD 127.0.0.4");
    assertThat(summary("a.corp.test")).containsExactly("SERVFAIL");
    assertThat(queries).hasValueBetween(1, 4);
  }

  @Test
  void anInternalNetworkSendsNothingOutside() throws Exception {
    client = rig.sandbox();
    rig.attach(client, "vault", true);
    define("corp.test FORWARD 127.0.0.2", "out CNAME www.test", "db A 192.0.2.1");
    assertThat(summary("a.corp.test")).startsWith("NXDOMAIN");
    assertThat(summary("out")).startsWith("NXDOMAIN");
    assertThat(client.dig("+short db")).isEqualTo("192.0.2.1");
    assertThat(upstream.datagrams).hasValue(0);
  }

  @Test
  void onlyAllowedNamesLeaveOrOpenAddresses() throws Exception {
    DnsState.Client open = rig.clients.removeFirst();
    var egress =
        new DnsState.Egress(
            new LocalEndpoint(rig.records.getFirst(), "blue", open.netns(), "eth1", true),
            new EgressRules(
                List.of(Policy.Rule.ofDomains(List.of("*.ok.test"), List.of(), List.of()))));
    rig.clients.add(
        new DnsState.Client("job", open.netns(), "blue", open.mac(), true, false, egress));
    rig.keep(new UpstreamServer(client.namespace(), "127.9.0.1", 53));
    define(
        "corp.test FORWARD 127.0.0.2",
        "zone.ok.test FORWARD 127.0.0.2",
        "routed.ok.test FORWARD 127.9.0.1",
        "denied CNAME www.test",
        "fixed A 192.0.2.7",
        "fixed.ok.test A 192.0.2.7",
        "short CNAME www.ok.test",
        "cdn.ok.test CNAME cdn.test");
    assertThat(summary("a.corp.test")).startsWith("NXDOMAIN");
    assertThat(summary("denied")).startsWith("NXDOMAIN");
    assertThat(client.dig("+short fixed a.routed.ok.test")).isEqualTo("192.0.2.7\n192.0.2.7");
    assertThat(upstream.datagrams).hasValue(0);
    assertThat(rig.permits).isEmpty();

    assertOpens("fixed.ok.test.blue.weft", "fixed.ok.test");
    assertOpens("short", "www.ok.test");
    assertOpens("cdn.ok.test", "cdn.ok.test");
    assertOpens("a.zone.ok.test", "a.zone.ok.test");
  }

  private void assertOpens(String query, String allowedName) throws Exception {
    var answer =
        CompletableFuture.supplyAsync(
            () -> client.dig("+short " + query), Thread::startVirtualThread);
    DnsRig.Permit permit = rig.permits.poll(DnsRig.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    assertThat(permit.name()).isEqualTo(allowedName);
    assertThat(permit.addresses()).containsExactly(InetAddress.ofLiteral(UpstreamServer.ADDRESS));
    permit.done().complete(null);
    assertThat(answer.get()).endsWith(UpstreamServer.ADDRESS);
  }

  /** Gives the client's network these records, each as {@code NAME TYPE VALUE,...}. */
  private void define(String... lines) {
    String network = rig.clients.getLast().networkId();
    List<DnsRecordSet> sets =
        Stream.of(lines)
            .map(line -> line.split(" ", 3))
            .map(f ->
                new DnsRecordSet(
                    network, f[0], DnsRecordSet.Type.parse(f[1]), List.of(f[2].split(",", -1))))
            .toList();
    rig.preferences =
        new Preferences(
            Map.of(),
            Map.of(),
            Set.of(),
            Map.of(network, new CustomNames(network, sets)),
            Map.of("blue", Set.of(ROUTED)),
            null);
    rig.publish(client);
  }

  /** The status and the answers of each response. */
  private List<String> summary(String arguments) {
    return client
        .dig("+noall +comments +answer +nottlid " + arguments)
        .lines()
        .map(line -> line.replaceAll(".*status: (\\w+).*", "$1").replaceAll("\\s+", " "))
        .filter(line -> !line.isEmpty() && !line.startsWith(";"))
        .toList();
  }

  private void dnsmasq(NetworkNamespace namespace, String address, List<String> options)
      throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of("dnsmasq", "-dhRz", "-C/dev/null", "-p5353", "-a" + address, "--local=/test/"));
    options.forEach(option -> command.add("--" + option));
    Process process = namespace.call(Programs.command(command).redirectErrorStream(true)::start);
    rig.<AutoCloseable>keep(process::destroyForcibly);
    assertThat(process.inputReader().readLine()).contains("started");
  }
}
