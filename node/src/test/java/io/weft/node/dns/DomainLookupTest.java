package io.weft.node.dns;

import static io.weft.node.dns.DnsRig.exchange;
import static io.weft.node.dns.DnsRig.receive;
import static io.weft.node.dns.DnsRig.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.Table;
import io.weft.node.dns.socket.EngineGuard;
import io.weft.node.dns.state.DnsState;
import io.weft.overlay.dns.Attachment;
import io.weft.overlay.dns.EgressRules;
import io.weft.overlay.dns.EngineSandbox;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.registry.Policy;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Domain rules on the wire. The test plays the upstream server and decides when a permit ends. */
@Tag("netns")
final class DomainLookupTest {
  private static final String HEADER = "123401000001000000000000";
  private static final String A = "00010001";
  private static final String SITE = name("www", "site", "test") + A;
  private static final String ADDRESS = A + "0000003c0004c0000207";
  private static final String SERVFAIL = "12348182";
  private static final String NXDOMAIN = "12348583";

  private DnsRig rig;
  private DatagramSocket client;
  private DatagramSocket upstream;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    rig = new DnsRig(directory);
    rig.addRecord("blue", "db");
    upstream =
        rig.keep(rig.host.call(() -> new DatagramSocket(53, InetAddress.ofLiteral("127.0.0.2"))));
    upstream.setSoTimeout(DnsRig.TIMEOUT_MILLIS);
    Files.writeString(rig.resolvConf, "nameserver 127.0.0.2");
    DnsRig.Sandbox sandbox = rig.sandbox();
    rig.attach(sandbox, "blue", true);
    DnsState.Client open = rig.clients.removeFirst();
    var egress =
        new DnsState.Egress(
            new LocalEndpoint(rig.records.getFirst(), "blue", open.netns(), "eth1", true),
            new EgressRules(
                List.of(Policy.Rule.ofDomains(List.of("*.site.test"), List.of(), List.of()))));
    rig.clients.add(
        new DnsState.Client("job", open.netns(), "blue", open.mac(), true, false, egress));
    rig.publish(sandbox);
    client = rig.udp(sandbox);
  }

  @AfterEach
  void stop() throws Exception {
    if (rig != null) {
      rig.close();
    }
  }

  @Test
  void onlyTheAllowedQuestionGoesUpstream() throws Exception {
    List<String> refused = new CopyOnWriteArrayList<>();
    rig.service.onLookup((_, name, _, _, denied) -> refused.add(denied ? name : "allowed"));
    for (String question :
        List.of(
            name("site", "test") + A,
            name("www.site", "test") + A,
            name("other") + "00100001",
            name("7", "2", "0", "192", "in-addr", "arpa") + "000c0001",
            name("chaos", "site", "test") + "00010003")) {
      assertThat(exchange(client, HEADER + question)).startsWith(NXDOMAIN);
    }
    assertThat(refused)
        .containsExactly(
            "site.test", "www?site.test", "other", "7.2.0.192.in-addr.arpa", "chaos.site.test");
    assertThat(exchange(client, HEADER + name("db") + "00100001"))
        .as("NODATA")
        .startsWith("12348580");

    String mixedCase = name("wWw", "Site", "test") + A;
    String cookie = "000029100000000000000c000a00080102030405060708";
    send(client, "123401000001000000000001" + mixedCase + cookie + "ffff");
    assertThat(respond(SITE)).isEqualTo("01000001000000000001" + SITE + "00002904d0000000000000");
    assertThat(receive(client)).isEqualTo("123481800001000000000000" + mixedCase);
  }

  @Test
  void anAnswerWaitsForThePermitOfItsChain() throws Exception {
    String target = name("cdn");
    assertThat(exchange(client, HEADER + target + A)).startsWith(NXDOMAIN);
    send(client, HEADER + SITE);
    respond(
        SITE,
        target + ADDRESS,
        name("stray") + A + "0000003c0004c0000208",
        "c00c000500010000003c0005" + target);
    CompletableFuture<Void> permit = nextPermit();
    assertThat(exchange(client, HEADER + name("db") + A)).as("overtakes it").endsWith("0a010001");
    permit.complete(null);
    assertThat(receive(client)).contains(ADDRESS);

    assertThat(exchange(client, HEADER + name("stray") + A)).startsWith(NXDOMAIN);
    send(client, HEADER + target + A);
    respond(target + A, target + ADDRESS);
    nextPermit().completeExceptionally(new IllegalStateException());
    assertThat(receive(client)).startsWith(SERVFAIL).doesNotContain(ADDRESS);
  }

  @Test
  void aTruncatedAnswerKeepsAndOpensItsCompleteRecords() throws Exception {
    String records = "c00c" + ADDRESS + "c00c0001";
    send(client, HEADER + SITE);
    respondWith("83800001002800000000" + SITE + records);
    nextPermit().complete(null);
    assertThat(receive(client)).startsWith("12348380").endsWith(records);

    send(client, HEADER + SITE);
    respondWith("83800000000000000000");
    assertThat(receive(client)).as("still sends the client to TCP").matches("12348[37]80.*" + SITE);
  }

  @Test
  void glueOpensOnlyUnderItsOwnAllowedName() throws Exception {
    String question = name("mail", "site", "test") + "000f0001";
    String allowed = name("www", "site", "test");
    String other = name("www", "else", "test");
    String mx = "c00c000f00010000003c00110001";
    send(client, HEADER + question);
    respondWith(
        "81800001000200000003"
            + question
            + mx
            + other
            + mx
            + allowed
            + other
            + ADDRESS
            + name("stray", "site", "test")
            + ADDRESS
            + allowed
            + ADDRESS);
    nextPermit().complete(null);
    assertThat(receive(client)).endsWith(ADDRESS);
    assertThat(rig.permits).isEmpty();
  }

  @Test
  void theTargetOfAnHttpsRecordIsAnAlias() throws Exception {
    String question = name("www", "site", "test") + "00410001";
    String target = name("cdn");
    send(client, HEADER + question);
    respondWith(
        "81800001000100000001"
            + question
            + "c00c004100010000003c00070000"
            + target
            + target
            + ADDRESS);
    nextPermit().complete(null);
    assertThat(receive(client)).endsWith(ADDRESS);
    send(client, HEADER + target + A);
    respond(target + A, target + ADDRESS);
    nextPermit().complete(null);
    assertThat(receive(client)).endsWith(ADDRESS);
  }

  @Test
  void aMalformedOrUnrelatedResponsePermitsNothing() throws Exception {
    for (String body :
        List.of(name("ftp", "site", "test") + A + "c00c", SITE + "c01f", SITE + "3f")) {
      send(client, HEADER + SITE);
      respond(body, ADDRESS);
      assertThat(receive(client)).startsWith(SERVFAIL);
    }
    assertThat(rig.permits).isEmpty();
  }

  @Test
  void aStandbyLeavesNewAddressesToTheAgent() throws Exception {
    rig.keep(rig.host.call(() -> DnsService.standby(rig.resolvConf, rig.state(), Map.of())));
    assertThat(exchange(client, HEADER + name("other") + A)).startsWith(NXDOMAIN);
    send(client, HEADER + SITE);
    respond(SITE, "c00c" + ADDRESS);
    respond(SITE, "c00c" + ADDRESS);
    nextPermit().complete(null);
    assertThat(receive(client)).endsWith(ADDRESS);

    rig.service.close();
    send(client, HEADER + SITE);
    respond(SITE, "c00c" + ADDRESS);
    assertThat(receive(client)).startsWith(SERVFAIL);
  }

  @Test
  void theGuardDropsForeignSourcesOnLoopback() throws IOException {
    NetworkNamespace container = rig.sandbox().namespace();
    container.call(() -> Files.writeString(Path.of("/proc/sys/net/ipv6/ip_nonlocal_bind"), "1"));
    DatagramSocket local =
        rig.keep(container.call(() -> new DatagramSocket(0, InetAddress.ofLiteral("::1"))));
    DatagramSocket foreign =
        rig.keep(container.call(() -> new DatagramSocket(53, InetAddress.ofLiteral("fd01::1"))));
    local.setSoTimeout(DnsRig.TIMEOUT_MILLIS);
    foreign.connect(local.getLocalSocketAddress());
    send(foreign, "01");
    assertThat(receive(local)).isEqualTo("01");

    container.call(EngineGuard::install).close();
    send(foreign, "02");
    local.send(new DatagramPacket(new byte[] {3}, 1, local.getLocalSocketAddress()));
    assertThat(receive(local)).isEqualTo("03");
  }

  @Test
  void aStaleReplicaDoesNotLiftTheGuard() throws Exception {
    DnsRig.Sandbox container = rig.sandbox();
    container.namespace().call(EngineGuard::install).close();
    LinuxNftables tables = rig.keep(new LinuxNftables(container.namespace()::run));
    Table guard = Table.inet("weft-dns-guard");
    rig.filterRefuses = true;
    rig.clients.add(
        new DnsState.Client(container.path().toString(), "blue", MacAddress.ZERO, true, true));
    assertThat(rig.publish(container)).isTrue();
    assertThat(tables.list(guard)).isPresent();

    rig.filterRefuses = false;
    DnsServiceTest.until(() -> tables.list(guard).isEmpty());
  }

  @Test
  void onlyTheHostsAnswerBecomesADormantGrant() throws Exception {
    DatagramSocket container = dockerContainer();
    String other = name("ftp", "site", "test") + A;
    assertThat(exchange(container, HEADER + name("unlisted", "test") + A)).endsWith(ADDRESS);
    assertThat(exchange(container, HEADER + other)).endsWith(ADDRESS);
    assertThat(rig.claims).containsOnlyKeys("unlisted.test", "ftp.site.test");
    assertThat(rig.observed).isEmpty();

    audit();
    assertThat(respond(other, "c00c" + ADDRESS)).as("the host's first query").contains(other);
    assertThat(rig.observed.poll(1, TimeUnit.MINUTES)).isEqualTo("ftp.site.test 192.0.2.7");

    send(container, HEADER + SITE);
    respond(SITE, "c00c" + A + "0000003c0004c6336401");
    assertThat(rig.observed.poll(1, TimeUnit.MINUTES)).isEqualTo("www.site.test 198.51.100.1");
    assertThat(receive(container)).startsWith("12348180");

    assertThat(exchange(container, HEADER + SITE)).as("with a silent server").endsWith(ADDRESS);
    assertThat(rig.observed).isEmpty();
  }

  @Test
  void aContainerThatIsItsOwnServerGetsNoDormantGrant() throws Exception {
    DatagramSocket container = dockerContainer(InetAddress.ofLiteral("127.0.0.1"));
    audit();
    assertThat(exchange(container, HEADER + SITE)).endsWith(ADDRESS);
    assertThat(rig.observed).isEmpty();
  }

  @Test
  void aChainThatTheClientFollowsIsRecordedUnderItsFirstName() throws Exception {
    DnsRig.Sandbox sandbox = rig.sandbox();
    rig.attach(sandbox, "blue", true);
    DatagramSocket free = rig.udp(sandbox);
    String target = name("cdn");
    send(free, HEADER + SITE);
    respond(SITE, "c00c000500010000003c0005" + target);
    assertThat(receive(free)).endsWith(target);
    send(free, HEADER + target + A);
    respond(target + A, target + ADDRESS);
    assertThat(receive(free)).endsWith(ADDRESS);
    assertThat(rig.observed).containsExactly("www.site.test 192.0.2.7", "cdn 192.0.2.7");
  }

  /** A container without a policy, in which every name resolves to {@link #ADDRESS}. */
  private DatagramSocket dockerContainer(InetAddress... servers) throws IOException {
    DnsRig.Sandbox container = rig.sandbox();
    String netns = container.path().toString();
    rig.keep(new UpstreamServer(container.namespace(), "127.0.0.11", 53));
    var blue =
        new Attachment(
            "blue", InetAddress.ofLiteral("10.1.0.1"), Map.of(), Map.of(), false, false, List.of());
    rig.service.describe(Map.of(netns, new EngineSandbox(List.of(blue), List.of(servers), false)));
    rig.clients.add(new DnsState.Client(netns, "blue", MacAddress.ZERO, true, true));
    assertThat(rig.publish(container)).isTrue();
    return rig.udp(container);
  }

  /** Puts the last client under an audited rule. */
  private void audit() {
    DnsState.Client c = rig.clients.removeLast();
    var rules = Objects.requireNonNull(rig.clients.getFirst().egress()).rules();
    rig.clients.add(
        new DnsState.Client(c.id(), c.netns(), "blue", c.mac(), true, true, null, rules));
    rig.service.update(rig.state());
    rig.service.serveNow(c.netns());
  }

  private CompletableFuture<Void> nextPermit() throws InterruptedException {
    DnsRig.Permit permit = rig.permits.poll(1, TimeUnit.MINUTES);
    assertThat(permit.name()).isEqualTo("www.site.test");
    assertThat(permit.addresses()).containsExactly(InetAddress.ofLiteral("192.0.2.7"));
    return permit.done();
  }

  /** Responds to the next query, and returns it without its ID. */
  private String respond(String question, String... records) throws IOException {
    return respondWith(
        "81800001%04x00000000".formatted(records.length) + question + String.join("", records));
  }

  private String respondWith(String afterId) throws IOException {
    DatagramPacket packet = new DatagramPacket(new byte[512], 512);
    upstream.receive(packet);
    String query = HexFormat.of().formatHex(packet.getData(), 0, packet.getLength());

    packet.setData(HexFormat.of().parseHex(query.substring(0, 4) + afterId));
    upstream.send(packet);
    return query.substring(4);
  }

  private static String name(String... labels) {
    return Stream.of(labels)
        .map(label ->
            "%02x%s"
                .formatted(
                    label.length(),
                    HexFormat.of().formatHex(label.getBytes(StandardCharsets.US_ASCII))))
        .collect(Collectors.joining("", "", "00"));
  }
}
