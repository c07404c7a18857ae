package io.weft.node.dns;

import static io.weft.node.dns.DnsRig.exchange;
import static io.weft.node.dns.DnsRig.send;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weft.linux.ip.MacAddress;
import io.weft.linux.nftables.TableChange;
import io.weft.node.dns.DnsRig.Sandbox;
import io.weft.node.dns.socket.DnsLoop;
import io.weft.node.dns.state.DnsState;
import io.weft.node.testing.Netns;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.dns.Attachment;
import io.weft.overlay.dns.EngineSandbox;
import io.weft.testing.Programs;
import io.weft.vxlan.attach.PortWiring;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The DNS server on real namespaces and sockets. */
@Tag("netns")
final class DnsServiceTest {
  private static final String HEADER = "123401000001000000000000";
  private static final String QUERY_DB = HEADER + "0264620000010001";
  private static final String QUERY_OTHER = HEADER + "01780000010001";
  private static final String DB_ADDRESS = "0a010001";
  private static final String UPSTREAM_ADDRESS = "c0000207";

  private DnsRig rig;
  private Sandbox client;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    rig = new DnsRig(directory);
    rig.addRecord("blue", "db");
    rig.addRecord("vault", "secret");
    client = rig.sandbox();
    assertThat(rig.attach(client, "blue", true)).isTrue();
  }

  @AfterEach
  void stop() throws Exception {
    if (rig != null) {
      rig.close();
    }
  }

  @Test
  void servesEachRecordTypeOverBothTransports() {
    for (String transport : List.of("+notcp", "+tcp")) {
      assertThat(
              client.dig(transport + " +short db A db AAAA -x 10.1.0.1 -x fd01::1 db SRV").lines())
          .containsExactly(
              "10.1.0.1",
              "fd01::1",
              "db.blue.",
              "db.blue.weft.",
              "db.blue.",
              "db.blue.weft.",
              "0 1 80 000000000001.blue.weft.");
    }
    assertThat(client.dig("+noedns +short -x 10.1.0.1").lines())
        .as("glibc takes the first name, and musl the last")
        .containsExactly("db.blue.", "db.blue.weft.", "db.blue.");
    assertThat(client.dig("_http._tcp.db SRV"))
        .containsPattern("000000000001.blue.weft.\\s+5\\s+IN\\s+A\\s+10.1.0.1");
    assertThat(client.dig("+dnssec Db.bLUE.weft"))
        .contains("flags: do; udp: 4096")
        .containsPattern("Db.bLUE.weft.\\s+5");
    assertThat(client.dig("+short +domain=blue.weft +ndots=5 db.blue.weft")).isEqualTo("10.1.0.1");
    assertThat(client.dig("db MX")).contains("NOERROR", "ANSWER: 0, AUTHORITY: 0");
    assertThat(client.dig("x.blue.weft")).contains("NXDOMAIN", "ANSWER: 0, AUTHORITY: 0");
    assertThat(client.dig("+edns=1 +noednsnegotiation db")).contains("BADVERS");
    assertThat(client.dig("+opcode=update db")).contains("NOTIMP");
  }

  @Test
  void shufflesAndTruncatesReplicas() {
    IntStream.range(0, 100).forEach(_ -> rig.addRecord("blue", "web"));
    IntStream.range(0, 5000).forEach(_ -> rig.addRecord("blue", "big"));
    rig.publish(client);
    assertThat(client.dig("+noedns +ignore web"))
        .contains(" tc ", "ANSWER: 30,")
        .doesNotContain("OPT");
    assertThat(client.dig("+bufsize=1232 +ignore web")).contains(" tc ", "ANSWER: 75,", "OPT");
    assertThat(client.dig("+bufsize=4096 +ignore web"))
        .contains("ANSWER: 100,")
        .doesNotContain(" tc ");
    assertThat(client.dig("big")).contains("ANSWER: 4093,");
    List<String> first = client.dig("+short web").lines().toList();
    assertThat(client.dig("+short web").lines().toList())
        .hasSize(100)
        .hasSameElementsAs(first)
        .isNotEqualTo(first);
  }

  @Test
  void seesAllNetworksOfItsNamespaceUntilTheLastDnsEndpointGoes() throws Exception {
    assertThat(client.dig("secret.vault.weft")).contains("NXDOMAIN");
    rig.attach(new Sandbox(client.namespace(), client.descriptor()), "vault", false);
    assertThat(client.dig("+short secret")).isEqualTo("10.1.0.2");
    Socket connection = rig.tcp(client);
    assertThat(client.dig("+tcp +short db")).isEqualTo("10.1.0.1");
    rig.clients.removeFirst();
    assertThat(rig.publish(client)).isFalse();
    assertThat(connection.getInputStream().read()).isEqualTo(-1);
    until(() -> client.dig("db").contains("connection refused"));
  }

  @Test
  void anEndpointsNameHidesOnlyPublicAddressesAndMailServers() throws Exception {
    UpstreamServer upstream = rig.keep(new UpstreamServer(rig.host, "127.0.0.2", 53));
    Files.writeString(rig.resolvConf, "nameserver 127.0.0.2\n");
    rig.addRecord("blue", "example.test");
    Sandbox internal = rig.sandbox();
    rig.attach(internal, "vault", true);
    for (String local :
        List.of("example.test MX", "example.test.blue.weft TXT", "1.0.1.10.in-addr.arpa TXT")) {
      assertThat(client.dig(local)).contains("NOERROR", "ANSWER: 0,");
    }
    assertThat(client.dig("+short example.test")).startsWith("10.1.0.");
    assertThat(internal.dig("secret TXT")).contains("NOERROR", "ANSWER: 0,");
    assertThat(upstream.datagrams).hasValue(0);

    for (String type : List.of("TXT", "SOA", "NS", "CAA")) {
      assertThat(client.dig("example.test " + type)).contains(UpstreamServer.ADDRESS);
    }
    assertThat(client.dig("_80._tcp.example.test TLSA")).contains(UpstreamServer.ADDRESS);
    assertThat(client.dig("_https._tcp.example.test SRV")).contains(UpstreamServer.ADDRESS);
  }

  @Test
  void forwardsFromTheHostWithFailoverExceptForInternalNetworks() throws Exception {
    assertThat(client.dig("www.test")).contains("SERVFAIL");
    silentUpstream();
    rig.keep(new UpstreamServer(rig.host, "::1", 53));
    Files.writeString(
        rig.resolvConf,
        "nameserver bad\nnameserver 127.0.0.2\nnameserver 127.0.0.3\nnameserver ::1 # ok\n");
    Sandbox internal = rig.sandbox();
    rig.attach(internal, "vault", true);
    assertThat(client.dig("+short www.test")).isEqualTo(UpstreamServer.ADDRESS);
    assertThat(client.dig("+short +tcp w\\255\\.w.test")).isEqualTo(UpstreamServer.ADDRESS);
    assertThat(internal.dig("www.test")).contains("NXDOMAIN");
  }

  @Test
  void boundsForwardsWithoutDelayingLocalNames() throws Exception {
    silentUpstream();
    Files.writeString(rig.resolvConf, "nameserver 127.0.0.3\n");
    rig.publish(client);
    DatagramSocket socket = rig.udp(client);
    fillForwards(client);
    assertThat(exchange(socket, QUERY_OTHER)).as("SERVFAIL").startsWith("12348182");
  }

  @Test
  void aFloodedDeadServerLeavesSocketsForTheNextServerAndOtherNamespaces() throws Exception {
    silentUpstream();
    rig.keep(new UpstreamServer(rig.host, "127.0.0.2", 53));
    Files.writeString(rig.resolvConf, "nameserver 127.0.0.3\n");
    for (int i = 0; i < 9; i++) { // more than the host's limit
      Sandbox flooder = rig.sandbox();
      rig.attach(flooder, "blue", true);
      fillForwards(flooder);
    }
    fillForwards(client);
    Files.writeString(rig.resolvConf, "nameserver 127.0.0.3\nnameserver 127.0.0.2\n");
    Sandbox other = rig.sandbox();
    rig.attach(other, "blue", true);
    for (Sandbox sandbox : List.of(client, other)) {
      assertThat(sandbox.dig("+short +tries=1 www.test")).isEqualTo(UpstreamServer.ADDRESS);
    }
  }

  /** Sends as many queries for an outside name as a namespace may have in flight. */
  private void fillForwards(Sandbox sandbox) throws IOException {
    DatagramSocket flood = rig.udp(sandbox);
    DatagramSocket local = rig.udp(sandbox);
    for (int i = 0; i < DnsLoop.MAX_FORWARDS; i++) {
      send(flood, QUERY_OTHER);
      assertThat(exchange(local, QUERY_DB)).endsWith(DB_ADDRESS);
    }
  }

  @Test
  void boundsConnectionsPerNamespace() throws Exception {
    Socket first = rig.tcp(client);
    List<Socket> others = new ArrayList<>();
    for (int i = 1; i < DnsLoop.MAX_CONNECTIONS; i++) {
      others.add(rig.tcp(client));
    }
    until(() -> client.dig("+short +tcp db").endsWith("10.1.0.1"));
    assertThat(others.get(DnsLoop.MAX_CONNECTIONS / 2 - 1).getInputStream().read())
        .as("the connection that made room")
        .isEqualTo(-1);
    first.getOutputStream().write(HexFormat.of().parseHex(("0014" + QUERY_DB).repeat(2)));
    assertThat(HexFormat.of().formatHex(first.getInputStream().readNBytes(76)))
        .matches("(0024.*" + DB_ADDRESS + "){2}");
    Sandbox other = rig.sandbox();
    rig.attach(other, "blue", true);
    assertThat(other.dig("+short +tcp db")).isEqualTo("10.1.0.1");
  }

  @Test
  void survivesMalformedMessages() throws Exception {
    DatagramSocket socket = rig.udp(client);
    for (String question :
        List.of(
            "",
            "0564",
            "026462",
            "0264620000",
            "c00c00010001",
            "c00000010001",
            "0161".repeat(200) + "0000010001")) {
      assertThat(exchange(socket, HEADER + question))
          .as("FORMERR for %s", question)
          .isEqualTo("123481810000000000000000");
    }
    Random random = new Random(1);
    String withCookie =
        "123401000001000000000001026462000001000100002904d000000000000c000a00080102030405060708";
    for (int i = 0; i < 1000; i++) {
      byte[] mutant = HexFormat.of().parseHex(withCookie);
      mutant[random.nextInt(3, mutant.length)] = (byte) random.nextInt();
      int length = random.nextBoolean() ? mutant.length : random.nextInt(12, mutant.length);
      assertThat(exchange(socket, HexFormat.of().formatHex(mutant, 0, length))).startsWith("12348");
    }
    for (String ignored : List.of("", "1234", "123481800000000000000000")) {
      send(socket, ignored);
      assertThat(exchange(socket, QUERY_DB)).endsWith(DB_ADDRESS);
    }
  }

  @Test
  void releasesADeadNamespaceAndIgnoresTheNextUserOfItsPath() throws Exception {
    Sandbox stranger = rig.sandbox();
    Files.delete(client.path());
    Files.createSymbolicLink(client.path(), stranger.descriptor());
    client.namespace().close();
    until(() -> new PortWiring(rig.kernel).attached().isEmpty());
    assertThat(rig.publish(client)).isFalse();
    assertThat(stranger.dig("db")).contains("connection refused");
    rig.attach(stranger, "vault", true);
    assertThat(stranger.dig("db.blue.weft")).contains("NXDOMAIN");
  }

  @Test
  void releasesAMountedNamespaceWithoutPolling() throws Exception {
    assertThat(rig.service.isPolling()).as("a symbolic link").isTrue();
    rig.clients.clear();
    rig.publish(client);
    Files.delete(client.path());
    Files.createFile(client.path());
    assumeTrue(sh(client, "mount --bind /proc/self/ns/net " + client.path()), "cannot mount");
    try {
      assertThat(rig.attach(client, "blue", true)).isTrue();
      assertThat(rig.service.isPolling()).isFalse();
    } finally {
      assertThat(sh(client, "umount -l " + client.path())).isTrue();
    }
    Files.delete(client.path());
    client.namespace().close();
    until(() -> new PortWiring(rig.kernel).attached().isEmpty());
  }

  @Test
  void queriesPickUpAChangedResolvConf() throws Exception {
    assertThat(client.dig("+short www.test")).isEmpty();
    rig.keep(new UpstreamServer(rig.host, "127.0.0.2", 53));
    Files.writeString(rig.resolvConf, "nameserver 127.0.0.2");
    until(() -> client.dig("+short www.test").equals(UpstreamServer.ADDRESS));
  }

  @Test
  void noOtherProgramCanChangeTheRedirect() throws Exception {
    Sandbox container = rig.sandbox();
    rig.clients.add(
        new DnsState.Client(container.path().toString(), "blue", MacAddress.ZERO, true, true));
    assertThat(rig.publish(container)).isTrue();
    assertThat(
            sh(
                container,
                """
                nft flush ruleset && table=$(nft list tables | grep weft-dns) &&
                ! nft delete $table && ! nft flush $table && ! nft add $table '{ flags dormant; }'
                """))
        .isTrue();
    assertThat(container.dig("+short db.blue.weft")).isEqualTo("10.1.0.1");
  }

  private static boolean sh(Sandbox sandbox, String script) {
    return sandbox
        .namespace()
        .call(() -> Programs.command("sh", "-c", script).start().waitFor() == 0);
  }

  @Test
  void leavesPort53ToAServerThatStartsEarlierOrLater() throws Exception {
    Sandbox busy = rig.sandbox();
    rig.keep(new UpstreamServer(busy.namespace(), "0.0.0.0", 53));
    assertThat(rig.attach(busy, "blue", true)).isTrue();
    rig.keep(new UpstreamServer(client.namespace(), "0.0.0.0", 53));
    for (Sandbox sandbox : List.of(busy, client)) {
      assertThat(sandbox.dig("+short db")).isEqualTo("10.1.0.1");
      assertThat(sandbox.dig("+short +tcp db")).isEqualTo("10.1.0.1");
      DatagramSocket socket = rig.udp(sandbox);
      socket.connect(InetAddress.getLoopbackAddress(), 53);
      assertThat(exchange(socket, QUERY_OTHER)).endsWith(UPSTREAM_ADDRESS);
    }
  }

  @Test
  void retriesWhileItCannotListen() throws Exception {
    Sandbox bare = rig.sandbox();
    bare.namespace().call(() -> Programs.command("ip", "address", "flush", "lo").start().waitFor());
    assertThat(rig.attach(bare, "blue", true)).isFalse();
    bare.namespace()
        .call(() ->
            Programs.command("ip", "address", "add", "127.0.0.1/8", "dev", "lo").start().waitFor());
    until(() -> bare.dig("+short db").equals("10.1.0.1"));
  }

  @Test
  @Tag("slow")
  void reportsAContainerWhosePathNeverBecomesANamespace(@TempDir Path directory) throws Exception {
    String file = Files.createFile(directory.resolve("sandbox")).toString();
    rig.clients.add(new DnsState.Client(file, "blue", MacAddress.ZERO, true, true));
    rig.service.update(rig.state());
    List<Problem> problems = new ArrayList<>();
    until(() -> {
      rig.service.problems(problems::add);
      return !problems.isEmpty();
    });
    assertThat(problems.getFirst().code()).isEqualTo("dns-unavailable");
    assertThat(problems.getFirst().remedy()).contains(file);
  }

  @Test
  void takesOverFromADnatResolverAndHandsBackEvenForOpenSockets() throws Exception {
    rig.service.prepare();
    Sandbox container = rig.sandbox();
    var resolver = rig.keep(new UpstreamServer(container.namespace(), "127.0.0.11", 5353));
    TableChange engine = new TableChange("engine");
    engine.natChain("output", TableChange.OUTPUT, -100);
    engine.rule("output").toPorts(53, 53).dnatToPort(5353);
    container.namespace().run(engine::commit);
    DatagramSocket socket = rig.udp(container);
    assertThat(exchange(socket, QUERY_DB)).endsWith(UPSTREAM_ADDRESS);

    rig.clients.add(
        new DnsState.Client(container.path().toString(), "blue", MacAddress.ZERO, true, true));
    Files.delete(container.path());
    Files.createFile(container.path());
    assertThat(rig.publish(container)).as("before the namespace is mounted").isFalse();
    Files.delete(container.path());
    Files.createSymbolicLink(container.path(), container.descriptor());
    assertThat(rig.publish(container)).isTrue();
    assertThat(exchange(socket, QUERY_DB)).as("without the engine's API").endsWith(DB_ADDRESS);
    int forwarded = resolver.datagrams.get();
    assertThat(container.dig("+short db.blue.weft")).isEqualTo("10.1.0.1");
    assertThat(resolver.datagrams).as("the zone's names stay here").hasValue(forwarded);
    for (int i = 0; i <= DnsLoop.MAX_FORWARDS; i++) {
      assertThat(exchange(socket, QUERY_OTHER)).endsWith(UPSTREAM_ADDRESS);
    }
    assertThat(container.dig("+short +tcp db www.test").lines())
        .containsExactly("10.1.0.1", UpstreamServer.ADDRESS);

    rig.service.close();
    assertThat(exchange(socket, QUERY_DB)).endsWith(UPSTREAM_ADDRESS);
  }

  @Test
  void aStandbyTakesOverAndHandsBackEvenForOpenSockets() throws Exception {
    DatagramSocket socket = rig.udp(client);
    assertThat(exchange(socket, QUERY_DB)).endsWith(DB_ADDRESS);
    DnsService standby = rig.keep(rig.host.call(() -> DnsService.standby(rig.state(), Map.of())));
    rig.records.removeFirst();
    rig.publish(client);
    assertThat(exchange(socket, QUERY_DB)).endsWith(DB_ADDRESS);
    assertThat(client.dig("+short +tcp db")).isEqualTo("10.1.0.1");
    standby.drain();
    assertThat(exchange(socket, QUERY_DB)).as("SERVFAIL from the agent").startsWith("12348182");
  }

  @Test
  void aConnectionStaysWithItsResolverThroughBothHandovers() throws Exception {
    Socket toAgent = rig.tcp(client);
    DnsService standby = rig.keep(rig.host.call(() -> DnsService.standby(rig.state(), Map.of())));
    Socket toStandby = rig.tcp(client);
    assertResolvesDb(toAgent);
    standby.drain();
    assertResolvesDb(toStandby);
    assertResolvesDb(toAgent);
    standby.close();
    assertThat(toStandby.getInputStream().read()).isEqualTo(-1);
  }

  private static void assertResolvesDb(Socket connection) throws IOException {
    connection.getOutputStream().write(HexFormat.of().parseHex("0014" + QUERY_DB));
    assertThat(HexFormat.of().formatHex(connection.getInputStream().readNBytes(38)))
        .endsWith(DB_ADDRESS);
  }

  @Test
  void takesThePlaceOfPodmansResolverAndKeepsItsNamesLocal() throws Exception {
    UpstreamServer upstream = rig.keep(new UpstreamServer(rig.host, "127.0.0.2", 53));
    assertThat(
            sh(
                client,
                "ip address add 10.89.0.2/24 dev eth1 && ip address add fd89::2/64 dev eth1 nodad"))
        .isTrue();
    var cache =
        new Attachment.Container(
            List.of("cache", "cache.dns.podman"), List.of(InetAddress.ofLiteral("10.89.0.3")));
    var bridge =
        new Attachment(
            "back",
            InetAddress.ofLiteral("10.89.0.2"),
            Map.of(),
            Map.of("cache", "", "cache.dns.podman", ""),
            false,
            false,
            List.of(cache));
    List<String> resolvers = List.of("10.89.0.1", "fd89::1");
    rig.service.describeBridges(
        Map.of(
            client.path().toString(),
            new EngineSandbox(
                List.of(bridge),
                List.of(InetAddress.ofLiteral("127.0.0.2")),
                false,
                resolvers.stream().map(InetAddress::ofLiteral).toList())));
    for (String server : List.of("10.89.0.1", "fd89::1", "127.0.0.11")) {
      for (String transport : List.of("+notcp", "+tcp")) {
        String dig =
            "dig +short %s @%s db cache cache.dns.podman db.dns.podman"
                .formatted(transport, server);
        assertThat(Netns.sh(client.namespace(), dig).lines())
            .containsExactly("10.1.0.1", "10.89.0.3", "10.89.0.3");
      }
    }
    assertThat(upstream.datagrams).hasValue(0);
    assertThat(client.dig("+short www.test")).as("--dns").isEqualTo(UpstreamServer.ADDRESS);
  }

  private void silentUpstream() {
    rig.keep(rig.host.call(() -> new DatagramSocket(53, InetAddress.ofLiteral("127.0.0.3"))));
  }

  static void until(BooleanSupplier condition) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(DnsRig.TIMEOUT_MILLIS);
    while (!condition.getAsBoolean()) {
      assertThat(deadline - System.nanoTime()).as("time left").isPositive();
      Thread.sleep(50);
    }
  }
}
