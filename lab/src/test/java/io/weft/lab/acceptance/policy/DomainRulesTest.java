package io.weft.lab.acceptance.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.hostnet.flow.FlowLog;
import io.weft.hostnet.policy.DomainGrants;
import io.weft.hostnet.policy.DomainGrants.Answer;
import io.weft.hostnet.policy.DomainGrants.Decision;
import io.weft.hostnet.policy.KernelSupport;
import io.weft.lab.acceptance.policy.PolicyRig.Pod;
import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.dataplane.AgentPermits;
import io.weft.node.dataplane.DomainAccess;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.LocalWorkload;
import io.weft.vxlan.desired.Settled;
import io.weft.vxlan.manager.ReconcileDepth;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Grants on the real kernel, in virtual time. An endpoint of the other host is the way out. */
@Tag("ci")
class DomainRulesTest {
  private static final String RULE = "{domain: [a.test, '*.b.test'], ports: [tcp/443]}";
  private static final String V4 = "198.51.100.1";
  private static final String V6 = "2001:db8::1";
  private static final String SECOND = "198.51.100.2";
  private static final int TIMEOUT_MILLIS = 20_000;

  private boolean conntrack = true;
  private UnaryOperator<KernelSupport> modules = real -> real;

  @AutoClose
  private final PolicyRig rig =
      new PolicyRig(real ->
          conntrack
              ? modules.apply(real)
              : new KernelSupport(true, KernelSupport.Conntrack.NONE, real.ownedTables(), false));

  private final PolicyRig.Node host = rig.one;
  private final Pod job = rig.attach(host, Map.of("app", "ci"));
  private final Pod outside = rig.attach(rig.two, Map.of(), "0.0.0.0/1", "128.0.0.0/1", "2000::/3");
  private final List<String> ids = List.of(job.record().id());

  @AutoClose
  private final ServerSocket server = outside.namespace().call(() -> new ServerSocket(443));

  @AutoClose
  private final DatagramSocket udpServer = outside.namespace().call(() -> new DatagramSocket(443));

  private long now = System.nanoTime();

  DomainRulesTest() {
    outside.sh(
        "ip link set lo up; for r in 198.0.0.0/8 10.200.0.0/16 169.254.7.0/24 2001:db8::/32; do ip route add local $r dev lo; done");
    routeOut(job);
    rig.two.unconfirmed = true; // so that its remote checks see every connection
  }

  @Test
  void anAnswerOpensItsRulesPortsForTheEndpointThatAsked() throws IOException {
    Pod twin = rig.attach(host, Map.of("app", "ci"));
    routeOut(twin);
    enforce(RULE + ", {domain: ssh.test, ports: [tcp/22]}");
    assertBlocked(job, V4, V6);
    answer("A.test.", V4, V6);
    answer("ssh.test", SECOND);
    answer("b.test", SECOND);
    assertOpen(V4, V6);
    assertBlocked(job, SECOND);
    assertBlocked(twin, V4, V6);

    host.enforcer.forget(job.record().id()); // attached again with the same ID, device and address
    rig.sync();
    assertBlocked(job, V4, V6);
  }

  @Test
  void answersFromBeforeARuleSurviveRestartsAndOpenWithIt() throws IOException {
    rig.sync();
    answer("a.test", V4, V6, "10.200.0.1");
    answer("c.test", SECOND);
    try (Socket old = connect(job, V4, TIMEOUT_MILLIS);
        Socket accepted = server.accept()) {
      advance(Duration.ofMinutes(30));
      host.restart();
      assertThat(grants().refuses(ids, "c.test")).isFalse();
      rig.sync();
      assertThat(grants().decide(ids, "c.test")).isEqualTo(Decision.UNRESTRICTED);
      enforce(RULE);
      assertOpen(V6);
      assertBlocked(job, SECOND, "10.200.0.1");
      enforce("{domain: c.test}, {domain: a.test, private: [10.200.0.0/16]}");
      assertOpen(SECOND, "10.200.0.1");
      advance(Duration.ofDays(2));
      assertCarries(old, accepted);
    }
  }

  @Test
  void aRuleActivatesAnExpiredGrantOnlyIfItIsInUse() throws IOException {
    rig.sync();
    answer("a.test", V4, SECOND);
    try (Socket old = connect(job, V4, TIMEOUT_MILLIS);
        Socket accepted = server.accept()) {
      advance(Duration.ofDays(2));
      host.restart();
      tick();
      enforce(RULE);
      assertBlocked(job, SECOND);
      assertCarries(old, accepted);
      advance(Duration.ofMinutes(2));
      assertBlocked(job, SECOND);
      assertOpen(V4);
    }
  }

  @Test
  void aNewDormantGrantReplacesTheOldest() throws IOException {
    rig.sync();
    answer(
        "a.test",
        IntStream.range(0, 13).mapToObj(n -> block(n)).flatMap(Stream::of).toArray(String[]::new));
    enforce(RULE);
    assertOpen("198.18.12.254");
    assertBlocked(job, "198.18.0.1");
  }

  @Test
  void endpointModeRecordsNoAnswers() {
    conntrack = false;
    host.restart();
    rig.sync();
    DomainAccess access = new DomainAccess(host.enforcer, () -> {});
    assertThat(access.permit(ids, "a.test", parse(V4), 1)).isCompleted();
    assertThat(grants().hasUnrecorded()).isFalse();
    assertThat(grants().addressesOf(ids.getFirst(), "a.test")).isEmpty();
  }

  @Test
  void aGrantIsDormantWhileNoRuleAllowsIt() throws IOException {
    enforce("");
    DomainAccess access = new DomainAccess(host.enforcer, () -> {});
    assertThat(access.permit(ids, "a.test", parse(V4), 1)).isCompleted();
    for (int round = 0; round < 2; round++) {
      assertBlocked(job, V4);
      enforce(RULE);
      assertOpen(V4);
      enforce("");
    }
  }

  @Test
  void aLookupInFlightFollowsTheRulesAtItsAnswer() throws IOException {
    DomainAccess access = new DomainAccess(host.enforcer, () -> {});
    AgentPermits permits = new AgentPermits(access);
    rig.sync();
    assertThat(permits.permit(ids, "a.test", parse(V6), 1)).isCompleted();
    enforce(RULE);
    CompletableFuture<Void> late = permits.observe(ids, "a.test", parse(V4), 1);
    assertThat(late).isNotDone();
    access.flush();
    assertThat(late).isCompleted();
    assertOpen(V4, V6);
  }

  @Test
  void aServerCanSendFirstOnAConnectionOlderThanTheFirstPolicy() throws IOException {
    rig.sync();
    try (Socket v4 = connect(job, "10.32.0.2", TIMEOUT_MILLIS);
        Socket acceptedV4 = server.accept();
        Socket v6 = connect(job, "fd00::2", TIMEOUT_MILLIS);
        Socket acceptedV6 = server.accept()) {
      rig.enforce(
          "{podSelector: {}, ingress: [{ports: [{port: 443}]}], egress: [{ports: [{port: 443}]}]}");
      assertCarries(acceptedV4, v4);
      assertCarries(acceptedV6, v6);
      assertCarries(v4, acceptedV4);
    }
  }

  @Test
  void privateAddressesNeedTheirRangeAndTheNetworkStaysClosed() throws IOException {
    rig.two.unconfirmed = false;
    enforce(RULE + ", {domain: corp.test, private: [10.0.0.0/8]}");
    String[] addresses = {"10.200.0.1", "169.254.7.1", "10.32.0.2", "fd00::2"};
    answer("a.test", addresses);
    assertBlocked(job, addresses);
    answer("corp.test", addresses);
    assertOpen(addresses[0]);
    assertBlocked(job, Arrays.copyOfRange(addresses, 1, addresses.length));
  }

  @Test
  void grantsKeepTheirNamesThroughRestartsFlushesAndEdits() throws IOException {
    String name = "x".repeat(60) + ".b.test";
    String free = rig.attach(host, Map.of()).record().id();
    assertThat(grants().decide(ids, name)).isEqualTo(Decision.REFUSED);
    enforce(RULE);
    answer(name, V4, V6);
    host.sh("nft flush ruleset");
    answer("y.b.test", SECOND);
    assertThat(host.apply(host.plan(rig.pods), true).damage()).isNotEmpty();
    assertThat(host.sh("nft list ruleset; nft flush ruleset")).contains(SECOND);
    host.restart();
    assertOpen(V4, V6, SECOND);
    assertThat(grants().isPending(ids)).isTrue();
    assertThat(grants().refuses(ids, "c.test")).as("even if the replica lacks the rule").isTrue();
    assertThat(grants().refuses(List.of(free), "c.test")).isFalse();
    assertThat(grants().decide(List.of(free), "c.test")).isEqualTo(Decision.UNRESTRICTED);

    enforce("{domain: " + name + "}");
    assertOpen(V4, V6);
    assertBlocked(job, SECOND);
    List<String> shared = List.of(free, job.record().id());
    assertThat(grants().decide(shared, name)).isEqualTo(Decision.ALLOWED);
    assertThat(grants().decide(shared, "y.b.test")).isEqualTo(Decision.REFUSED);
    enforce("{domain: a.test}");
    assertBlocked(job, V4, V6);
  }

  @Test
  void aRotatingNameEvictsOnlyItsOwnUnusedAddresses() throws IOException {
    enforce(RULE);
    answer("a.test", V4);
    answer("quiet.b.test", V6);
    answer("cdn.b.test", SECOND);
    try (Socket idle = connect(job, SECOND, TIMEOUT_MILLIS);
        Socket accepted = server.accept()) {
      for (int block = 0; block < 24; block++) {
        answer("cdn.b.test", block(block));
        assertOpen(block(block)[1]);
      }
      assertThat(grants().sizes().get(ids.getFirst()))
          .isLessThanOrEqualTo(DomainGrants.MAX_PER_ENDPOINT);
      assertBlocked(job, block(0)[2]);
      assertOpen(V4, V6);
      assertCarries(idle, accepted);
    }
  }

  @Test
  void anEndpointThatUsesAllItsGrantsGetsNoMore() throws IOException {
    enforce("{domain: a.test}");
    host.sh("echo 3600 >/proc/sys/net/netfilter/nf_conntrack_udp_timeout");
    try (DatagramSocket socket = job.namespace().call(() -> new DatagramSocket(0))) {
      for (int block = 0; block < DomainGrants.MAX_PER_ENDPOINT / 256; block++) {
        answer("a.test", block(block));
        for (InetAddress address : parse(block(block))) {
          socket.send(new DatagramPacket(new byte[1], 1, address, 9));
        }
      }
    }
    DomainAccess access = new DomainAccess(host.enforcer, () -> {});
    CompletableFuture<Void> done = access.permit(ids, "a.test", parse(V4), 1);
    access.flush();
    assertThat(done).isCompletedExceptionally();
    assertThat(problems(access)).containsExactly("domain-grants-failed");
    assertOpen(block(0)[1]);
  }

  @Test
  void onlyAnAnswerThatTheKernelHasCompletesAtOnce() throws IOException {
    enforce(RULE);
    DomainAccess access = new DomainAccess(host.enforcer, () -> {});
    CompletableFuture<Void> first = access.permit(ids, "a.test", parse(V4), 1);
    assertThat(access.permit(ids, "a.test", parse(V4), 1)).isNotDone();
    access.flush();
    assertThat(first).isCompleted();
    assertOpen(V4);
    assertThat(access.permit(ids, "a.test", parse(V4), 1)).isCompleted();
    assertThat(problems(access)).isEmpty();
  }

  @Test
  void aConnectionThatOpensDuringASweepGetsItsGrantBack() throws IOException {
    enforce(RULE);
    answer("a.test", V6);
    advance(Duration.ZERO);
    now += Duration.ofDays(1).toNanos();
    tick();
    try (Socket late = connect(job, V6, TIMEOUT_MILLIS);
        Socket accepted = server.accept()) {
      advance(Duration.ZERO);
      assertCarries(late, accepted);
    }
  }

  @Test
  void grantsAndRejectionWorkOnADefaultRouteLink() throws IOException {
    addUplink();
    String link = DeviceNames.gateway(job.record().id());
    host.sh(
        "ip link add %1$s up type veth peer name eth1 netns %2$s; ip address add 172.18.0.0/31 dev %1$s"
            .formatted(link, job.netns()));
    job.sh(
        "ip address add 172.18.0.1/31 dev eth1; ip link set eth1 up; ip route replace default via 172.18.0.0");
    enforce(RULE);
    answer("a.test", V4, SECOND);
    assertOnlyUnusedGrantsExpire();
    reject(RULE);
    assertRejected(SECOND);
  }

  @Test
  void onlyASolicitedDnsResponseIsLogged() throws Exception {
    addUplink();
    rig.sync();
    host.apply(host.routedPlan(IpPrefix.parse("10.32.0.254/16")), true);
    host.sh("ip address add 10.32.0.254/16 dev " + DeviceNames.bridge(rig.network.vni()));
    job.sh("ip route replace default via 10.32.0.254");
    outside.sh("ip route add 10.32.0.1 via 192.0.2.1");
    try (FlowLog log = host.namespace.call(FlowLog::new);
        DatagramSocket dns =
            outside.namespace().call(() -> new DatagramSocket(53, InetAddress.ofLiteral(V4)));
        DatagramSocket service =
            job.namespace()
                .call(() -> new DatagramSocket(5000, InetAddress.ofLiteral("10.32.0.1")));
        DatagramSocket client =
            job.namespace()
                .call(() -> new DatagramSocket(5001, InetAddress.ofLiteral("10.32.0.1")))) {
      deliver(dns, service, 20);
      deliver(service, dns, 20);
      deliver(dns, service, 20);
      deliver(client, dns, 30);
      deliver(dns, client, 30);
      List<Integer> sizes = new ArrayList<>();
      for (int waited = 0; sizes.isEmpty() && waited < TIMEOUT_MILLIS; waited += 10) {
        Thread.sleep(10);
        var _ = log.take(() -> {}, sample -> sizes.add(sample.message().remaining()));
      }
      assertThat(sizes).containsExactly(30);
    }
  }

  private static void deliver(DatagramSocket from, DatagramSocket to, int bytes)
      throws IOException {
    from.send(new DatagramPacket(new byte[bytes], bytes, to.getLocalSocketAddress()));
    to.setSoTimeout(TIMEOUT_MILLIS);
    to.receive(new DatagramPacket(new byte[bytes], bytes));
  }

  @Test
  void grantsLastBehindAGateway() throws IOException {
    addUplink();
    enforce(RULE);
    host.apply(host.routedPlan(IpPrefix.parse("10.32.0.254/16")), true);
    host.sh("ip address add 10.32.0.254/16 dev " + DeviceNames.bridge(rig.network.vni()));
    job.sh("ip route replace default via 10.32.0.254");
    outside.sh("ip route add 10.32.0.1 via 192.0.2.1");
    answer("a.test", V4, SECOND);
    assertOnlyUnusedGrantsExpire();
    reject(RULE);
    host.apply(host.routedPlan(IpPrefix.parse("10.32.0.254/16")), true);
    assertRejected(SECOND);
  }

  @Test
  void endpointModeRefusesADockerContainerWithEgressRules() {
    conntrack = false;
    host.restart();
    enforce(RULE);
    rig.workload = new LocalWorkload(LocalWorkload.Kind.DOCKER, List.of(), false);
    DesiredState state =
        DesiredState.empty(InetAddress.getLoopbackAddress())
            .withPolicy(host.plan(rig.pods))
            .withSettled(Settled.ALL);
    assertThat(
            host.namespace
                .call(() -> host.enforcer.apply(state, ReconcileDepth.CHANGES))
                .failures())
        .singleElement()
        .asString()
        .contains("cannot filter a Docker container's outside traffic");
  }

  @Test
  void endpointModeOpensNothingAndSaysSo() {
    conntrack = false;
    host.restart();
    enforce(RULE);
    answer("a.test", V4);
    assertBlocked(job, V4);
    assertThat(grants().decide(ids, "c.test")).isEqualTo(Decision.REFUSED);
    assertThat(problems(new DomainAccess(host.enforcer, () -> {})))
        .containsExactly("domain-rules-unsupported");
  }

  @Test
  void rulesThatAreUnknownOrOverTheLimitStillRestrictLookups() throws IOException {
    enforce(RULE);
    answer("a.test", V4);
    DesiredPolicy plan = host.plan(rig.pods);
    FilterNetwork n = plan.networks().getFirst();
    for (int copies : List.of(0, 3_000)) {
      host.restart();
      List<FilterPolicy> policies = Stream.generate(n.policies()::getFirst).limit(copies).toList();
      var network =
          new FilterNetwork(
              n.vni(), copies > 0, policies, n.ports(), n.addresses(), List.of(), n.preserved());
      host.apply(new DesiredPolicy(plan.revision(), List.of(network), true), true);
      assertBlocked(job, V4);
      assertThat(grants().decide(ids, "c.test")).isEqualTo(Decision.REFUSED);
    }
    rig.sync();
    assertOpen(V4);
  }

  @Test
  void aRejectingPolicyRefusesOnlyWhatItDenies() throws IOException {
    reject("{domain: 's3.*.b.test:443'}");
    answer("s3.eu.west.b.test", V4, V6);
    assertRejected(V4, V6, "10.32.0.2", "fd00::2");
    answer("s3.eu.b.test", V4, V6);
    assertOpen(V4, V6);
    assertThat(host.sh("nft list ruleset")).contains("reject-egress");
    host.restart();
    assertBlocked(job, SECOND);
    rig.sync();
    assertOpen(V4, V6);
    assertRejected(SECOND);
  }

  @Test
  void onlyTheDatagramsOfRejectingEndpointsAreRemembered() throws IOException {
    String rules = "{cidr: " + V4 + "/32}";
    rig.storeShort("{name: other, select: {app: other}, reject: true, egress: []}");
    enforce(rules);
    assertThat(rememberedAfterDatagram()).doesNotContain(V4);
    reject(rules);
    assertThat(rememberedAfterDatagram()).contains(V4);
  }

  private String rememberedAfterDatagram() throws IOException {
    sendDatagram(V4).close();
    udpServer.setSoTimeout(TIMEOUT_MILLIS);
    udpServer.receive(new DatagramPacket(new byte[1], 1));
    return listSets("recent-udp");
  }

  private String listSets(String prefix) {
    return host.sh("nft list ruleset bridge | sed -n '/set " + prefix + "/,/}/p'");
  }

  @Test
  void aTranslatedConnectionIsRefused() {
    reject(RULE);
    host.sh(
"""
ip route add default dev %s; ip address add 10.32.0.254/16 dev %<s
echo 1 >/proc/sys/net/ipv4/ip_forward
nft 'table ip t { chain c { type nat hook prerouting priority -100; tcp dport 443 dnat to 10.32.0.2:80; }; }'
"""
            .formatted(DeviceNames.bridge(rig.network.vni())));
    host.apply(host.routedPlan(IpPrefix.parse("10.32.0.254/16")), true);
    assertReset(V4);
  }

  @Test
  void aBriefDenialResetsNothing() throws IOException {
    String rules = "{cidr: " + V4 + "/32}, {to: {}}";
    reject(rules);
    Pod unplanned = rig.attach(host, Map.of("app", "ci"));
    assertBlocked(unplanned, "10.32.0.2");
    assertBlocked(job, "10.32.0.3");
    try (Socket client = connect(job, V4, TIMEOUT_MILLIS);
        Socket accepted = server.accept();
        DatagramSocket udp = sendDatagram(V4)) {
      reject("");
      client.getOutputStream().write(7);
      udp.send(new DatagramPacket(new byte[1], 1));
      assertRejected(SECOND); // responses are sent in order
      reject(rules);
      assertCarries(client, accepted);
      udp.setSoTimeout(1);
      assertThatThrownBy(() -> udp.receive(new DatagramPacket(new byte[1], 1)))
          .isInstanceOf(SocketTimeoutException.class);
    }
  }

  @Test
  void endpointModeRejects() throws IOException {
    modules =
        real -> new KernelSupport(true, KernelSupport.Conntrack.NONE, false, false, real.reset());
    host.restart();
    job.sh("ip link set lo up");
    reject("{cidr: " + SECOND + "/32}");
    for (String address : List.of(V4, V6, "10.32.0.2", "fd00::2")) {
      assertReset(address);
      assertThatThrownBy(() -> sendDatagram(address).close()).hasMessageContaining("not permitted");
    }
    assertBlocked(job, "10.32.0.3");
    assertOpen(SECOND);
  }

  @Test
  void aKernelThatCannotRejectDropsAndSaysSo() {
    modules = real -> new KernelSupport(true, real.conntrack(), real.ownedTables(), false);
    job.sh("ip link set lo up");
    for (boolean hostSide : List.of(true, false)) {
      conntrack = hostSide;
      host.restart();
      reject(RULE);
      assertBlocked(job, V4, V6);
      assertThat(host.enforcer.weakness().orElseThrow().detail()).contains("instead of rejected");
    }
  }

  private void reject(String rules) {
    rig.storeShort("{name: ci, select: {app: ci}, reject: true, egress: [" + rules + "]}");
    rig.sync();
  }

  /** The destination listens on both protocols, so only the policy can refuse. */
  private void assertRejected(String... addresses) throws IOException {
    for (String address : addresses) {
      assertReset(address);
      try (DatagramSocket udp = sendDatagram(address)) {
        assertThatThrownBy(() -> udp.receive(new DatagramPacket(new byte[1], 1)), "%s", address)
            .isInstanceOf(PortUnreachableException.class);
      }
    }
  }

  private void assertReset(String address) {
    assertThatThrownBy(() -> connect(job, address, TIMEOUT_MILLIS).close(), "%s", address)
        .hasMessageContaining("refused");
  }

  private DatagramSocket sendDatagram(String address) throws IOException {
    DatagramSocket udp = job.namespace().call(() -> new DatagramSocket(0));
    udp.setSoTimeout(TIMEOUT_MILLIS);
    udp.connect(InetAddress.ofLiteral(address), udpServer.getLocalPort());
    udp.send(new DatagramPacket(new byte[1], 1));
    return udp;
  }

  private void assertOnlyUnusedGrantsExpire() throws IOException {
    advance(DomainGrants.GRACE);
    // The host's own connection must not renew the endpoint's grant.
    try (Socket idle = connect(job, V4, TIMEOUT_MILLIS);
        Socket accepted = server.accept();
        Socket _ = host.namespace.call(() -> new Socket(InetAddress.ofLiteral(SECOND), 443))) {
      advance(Duration.ofDays(2));
      assertBlocked(job, SECOND);
      assertCarries(idle, accepted);
    }
  }

  private void addUplink() {
    host.sh("ip link add out0 up type veth peer name out0 netns " + outside.netns());
    outside.sh(
        "ip address add 192.0.2.2/24 dev out0; ip link set out0 up; ip route add default via 192.0.2.1");
    host.sh(
        "ip address add 192.0.2.1/24 dev out0; ip route add default via 192.0.2.2; echo 1 >/proc/sys/net/ipv4/ip_forward");
  }

  private static void routeOut(Pod pod) {
    pod.sh("ip route add default via 10.32.0.2; ip route add default via fd00::2");
  }

  private void enforce(String rules) {
    rig.storeShort("{name: ci, network: default, select: {app: ci}, egress: [" + rules + "]}");
    rig.sync();
  }

  private DomainGrants grants() {
    return host.enforcer.grants();
  }

  private void answer(String name, String... addresses) {
    assertThat(host.enforcer.permit(now, List.of(new Answer(ids, name, parse(addresses), 1))))
        .isEmpty();
  }

  /** Runs the scans and sweeps that are under way, and then those that fall due. */
  private void advance(Duration time) {
    for (long step : new long[] {0, 0, time.toNanos(), 0, 0}) {
      now += step;
      tick();
    }
  }

  private void tick() {
    host.enforcer.permit(now, List.of());
    var _ = host.kernel.conntrack().dump(Conntrack.Filter.ALL); // waits for the scan
  }

  private static List<String> problems(DomainAccess access) {
    List<String> codes = new ArrayList<>();
    access.problems(problem -> codes.add(problem.code()));
    return codes;
  }

  private static String[] block(int number) {
    return IntStream.range(0, 256)
        .mapToObj(i -> "198.18." + number + "." + i)
        .toArray(String[]::new);
  }

  private static List<InetAddress> parse(String... addresses) {
    return Stream.of(addresses).map(InetAddress::ofLiteral).toList();
  }

  private void assertOpen(String... addresses) throws IOException {
    for (String address : addresses) {
      try (Socket client = connect(job, address, TIMEOUT_MILLIS);
          Socket accepted = server.accept()) {
        assertCarries(client, accepted);
      }
    }
  }

  private static void assertBlocked(Pod from, String... addresses) {
    for (String address : addresses) {
      assertThatThrownBy(() -> connect(from, address, 30).close(), "%s is open", address)
          .isInstanceOf(SocketTimeoutException.class);
    }
  }

  private static void assertCarries(Socket client, Socket accepted) throws IOException {
    accepted.setSoTimeout(TIMEOUT_MILLIS);
    client.getOutputStream().write(7);
    assertThat(accepted.getInputStream().read()).isEqualTo(7);
  }

  private static Socket connect(Pod from, String address, int timeoutMillis) throws IOException {
    Socket socket =
        from.namespace()
            .call(() -> {
              Socket created = new Socket(Proxy.NO_PROXY);
              created.bind(null); // opens the descriptor in this namespace
              return created;
            });
    socket.connect(new InetSocketAddress(InetAddress.ofLiteral(address), 443), timeoutMillis);
    return socket;
  }
}
