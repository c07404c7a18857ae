package io.weft.lab.acceptance.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.weft.hostnet.filter.PortFilters;
import io.weft.hostnet.policy.DropCounters;
import io.weft.hostnet.policy.KernelSupport;
import io.weft.hostnet.policy.PolicyEnforcer;
import io.weft.lab.acceptance.policy.PolicyRig.Pod;
import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkSubscription;
import io.weft.linux.netlink.NetlinkWatch;
import io.weft.linux.nftables.Table;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.manager.ReconcileDepth;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PolicyEnforcerTest {
  private static final String DB =
      "{podSelector: {matchLabels: {app: db}}, ingress: [{from: [{podSelector: {matchLabels: {app: web}}}]}]}";

  /** Matches no traffic, but has every kind of rule, and enough of them for the verdict cache. */
  private static final String UNUSED =
      """
      {podSelector: {matchLabels: {app: db}},
       ingress: [{ports: &ports [{port: http}, {protocol: SCTP}, {port: 1}, {port: 2}, {port: 3}]}],
       egress: [{to: [{podSelector: {}}, {ipBlock: {cidr: "::/0", except: ["::/1"]}}], ports: *ports}]}
      """;

  private static final int TIMEOUT_MILLIS = 10_000;

  private boolean conntrack = true;

  @AutoClose
  private final PolicyRig rig =
      new PolicyRig(real ->
          conntrack
              ? real
              : new KernelSupport(
                  true, KernelSupport.Conntrack.NONE, real.ownedTables(), real.flowLog()));

  private final PolicyRig.Node host = rig.one;
  private final Pod db = rig.attach(host, Map.of("app", "db"));
  private final Pod web = rig.attach(rig.two, Map.of("app", "web"), "10.32.9.0/24");
  private final Pod other = rig.attach(host, Map.of());
  private int nextPort = 2_000;

  @Test
  void repliesPassUntilTheRuleIsRevoked() throws IOException {
    assertRepliesPassUntilRevoked();
  }

  private void assertRepliesPassUntilRevoked() throws IOException {
    host.sh("for f in /proc/sys/net/bridge/*tables; do [ ! -e $f ] || echo 0 >$f; done");
    rig.enforce(DB, "{podSelector: {matchLabels: {app: db}}, policyTypes: [Egress]}", UNUSED);
    assertDelivery(db, web, ++nextPort, false);
    assertDelivery(web, db, 53, true);
    assertDelivery(db, web, 53, true);
    rig.enforce("{}");
    assertDelivery(web, db, 53, false);
  }

  @Test
  void installedRulesNeedNoFurtherPass() {
    rig.enforce(DB);
    assertThat(host.enforcer.needsPass()).isEqualTo(!host.enforcer.hostSide());
  }

  @Test
  void aPolicyGetsItsRulesWithItsFirstEndpoint() throws IOException {
    String policy = DB.replace("app: db", "app: late");
    rig.enforce(policy);
    assertThat(host.sh("nft list chains bridge")).doesNotContain("chain policy-");
    Pod late = rig.attach(host, Map.of("app", "late"));
    rig.enforce(policy);
    assertDelivery(web, late, ++nextPort, true);
    assertDelivery(other, late, ++nextPort, false);
  }

  @Test
  void aNewOwnerInheritsNothingOnAHostThatMissedTheChange() throws IOException { // INV-POL-1
    rig.enforce(DB, DB.replace("ingress", "egress").replace("from", "to"));
    host.down = true;
    rig.two.unconfirmed = true;
    rig.sync();
    assertDelivery(web, db, ++nextPort, true);
    assertDelivery(db, web, ++nextPort, true);

    EndpointRecord r = web.record();
    Pod heir =
        new Pod(
            rig.two,
            web.namespace(),
            new EndpointRecord(
                r.id(),
                "heir",
                r.networkId(),
                r.vni(),
                r.ips(),
                r.mac(),
                new TreeMap<>(),
                r.fence()));
    rig.two.planner.restored(Set.of(r.id()));
    // The second plan is that of a restarted agent, to which the other host never reports.
    for (List<Pod> known : List.of(List.of(db, heir, other), List.of(heir))) {
      rig.two.restart();
      rig.two.apply(rig.two.plan(known), true);
      assertDelivery(heir, db, ++nextPort, false);
      assertDelivery(db, heir, ++nextPort, false);
      assertDelivery(heir, other, ++nextPort, true);
    }
  }

  @Test
  void aRestartKeepsAFlowThatWasAllowedWhileTheAgentWasDown() throws IOException { // INV-POL-2
    rig.enforce(DB.replace("web", "admin"));
    DesiredPolicy saved = restoredPlan(rig.pods);
    rig.two.down = true;
    rig.enforce(DB);
    assertDelivery(web, db, ++nextPort, true);

    rig.two.restart();
    rig.two.apply(saved, true);
    assertDelivery(web, db, ++nextPort, true);

    // Once the confirmation has expired, no restart brings it back.
    rig.two.apply(new DesiredPolicy(saved.revision(), saved.networks(), false), true);
    assertDelivery(web, db, ++nextPort, false);
    rig.two.restart();
    rig.two.apply(saved, true);
    assertDelivery(web, db, ++nextPort, false);
  }

  @Test
  void aRestartChecksAnEndpointThatLostALabelJustBefore() throws IOException { // INV-POL-1
    rig.enforce(DB);
    EndpointRecord r = web.record();
    Pod relabelled =
        new Pod(
            rig.two,
            web.namespace(),
            new EndpointRecord(
                r.id(),
                r.name(),
                r.networkId(),
                r.vni(),
                r.ips(),
                r.mac(),
                new TreeMap<>(),
                r.fence()));
    rig.two.restart();
    rig.two.apply(restoredPlan(List.of(db, relabelled)), true);
    assertDelivery(relabelled, db, ++nextPort, false);
  }

  private DesiredPolicy restoredPlan(List<Pod> known) {
    rig.two.unconfirmed = true;
    rig.two.planner.restored(Set.of(web.record().id()));
    return rig.two.plan(known);
  }

  @Test
  void anUnconfirmedEndpointGetsReplies() throws IOException {
    rig.two.unconfirmed = true;
    assertRepliesPassUntilRevoked();
  }

  @Test
  void repliesPassAfterAnotherVniTakesTheConntrackZone() throws IOException {
    rig.enforce(DB, "{podSelector: {matchLabels: {app: db}}, policyTypes: [Egress]}");
    assertDelivery(web, db, 53, true);
    DesiredPolicy alone = host.plan(rig.pods);
    FilterNetwork own = alone.networks().getFirst();
    List<FilterNetwork> both = List.of(FilterNetwork.empty(own.vni() - 28_672), own);
    host.apply(new DesiredPolicy(alone.revision(), both, true), true);
    assertDelivery(db, web, 53, true);
    assertDelivery(db, web, ++nextPort, false);
  }

  /** Other software, such as Cilium, uses the same mark bits. */
  @Test
  void aMarkFromTheTunnelIsNoReply() {
    rig.enforce(DB);
    String tunnel = DeviceNames.vxlan(rig.network.vni());
    host.sh(
        ("nft 'add table bridge foreign { chain c { type filter hook prerouting priority -500;"
                + " iifname %s meta mark set 0x1000; }; }'")
            .formatted(tunnel));
    byte[] frame =
        ByteBuffer.allocate(60)
            .put(db.record().mac().octets())
            .put(web.record().mac().octets())
            .putShort((short) 0x88b5)
            .array();
    try (RawSocket sender = RawSocket.frames(web);
        RawSocket receiver = RawSocket.frames(db)) {
      sender.send(frame, null);
      assertThat(receiver.received(frame, false)).isFalse();
      rig.enforce();
      sender.send(frame, null);
      assertThat(receiver.received(frame, true)).isTrue();
    } finally {
      host.sh("nft delete table bridge foreign");
    }
  }

  @Test
  void neitherTheEndpointNorAFirewallReloadLiftsPolicy() throws IOException {
    rig.enforce(DB);
    assertThat(host.sh("nft list ruleset")).contains("flags owner", "10.32.0.2");
    db.sh("nft flush ruleset");
    host.sh("nft flush ruleset");
    assertEnforced();
    assertThat(host.apply(host.plan(rig.pods), true).damage()).hasSize(1);
    rig.sync();
    assertThat(
            host.namespace
                .call(() -> DropCounters.read(host.enforcer.kernel()))
                .denied("default/p0"))
        .isEqualTo(2);

    host.restart();
    host.sh("nft flush ruleset");
    assertEnforced();
    host.apply(DesiredPolicy.NONE, true);
    assertThat(host.sh("nft list tables")).isEmpty();
  }

  @Test
  void theNextOwnerOfAnAddressInheritsNeitherConnectionsNorRights() throws IOException {
    rig.enforce(DB);
    assertDelivery(db, other, 53, true);
    assertDelivery(other, db, 53, true);
    host.apply(host.plan(List.of(web, other)), true);
    rig.sync();
    assertDelivery(other, db, 53, false);

    host.restart();
    EndpointRecord r = web.record();
    Pod stranger =
        new Pod(
            web.node(),
            web.namespace(),
            new EndpointRecord(
                r.id(), "stranger", r.networkId(), r.vni(), r.ips(), r.mac(), new TreeMap<>(), 1));
    host.apply(host.plan(List.of(db, stranger)), false);
    assertDelivery(stranger, db, 54, false);
  }

  @Test
  void aHostWithoutEndpointsBlocksUnplannedPortsUnderAnEgressPolicy() throws IOException {
    host.apply(new DesiredPolicy(0, List.of(), true), true);
    assertDelivery(db, web, 53, false);
    assertThat(host.sh("nft list table inet weft-policy")).contains("!= @gateways drop");
  }

  @Test
  void aHostWithoutEndpointsRemembersAnUnsavedRevision() { // INV-POL-1
    host.apply(withoutEndpoints(5, true), true);
    host.restart();
    host.apply(withoutEndpoints(4, false), true);
    assertThat(host.sh("nft list tables")).contains("bridge weft-policy");
    host.apply(withoutEndpoints(5, false), true);
    assertThat(host.sh("nft list tables")).isEmpty();
  }

  private static DesiredPolicy withoutEndpoints(long revision, boolean keepTables) {
    return new DesiredPolicy(revision, List.of(), false, Set.of(), -7, keepTables);
  }

  private void joinDockersBridge() {
    host.sh("ip link add docker_gwbridge up type bridge");
    for (Pod pod : List.of(db, other)) {
      int n = rig.pods.indexOf(pod) + 1;
      host.sh(
          "ip link add veth%d master docker_gwbridge up type veth peer name eth1 netns %s"
              .formatted(n, PolicyRig.path(pod.namespace())));
      pod.sh("ip address add 172.18.0.%d/16 dev eth1; ip link set eth1 up".formatted(n));
    }
    other.sh("ping -c1 -w10 172.18.0.1");
  }

  @Test
  void dockersOwnInterfaceIsNoWayAroundAnEgressPolicy() {
    joinDockersBridge();
    host.sh("ip address add 172.18.0.254/16 dev docker_gwbridge");
    db.sh("ping -c1 -w10 172.18.0.254");
    rig.store("{podSelector: {matchLabels: {app: db}}, policyTypes: [Egress]}");
    for (int agent = 0; agent < 2; agent++) {
      rig.sync();
      other.sh("ping -c1 -w10 172.18.0.254");
      db.sh("! ping -c1 -W0.1 172.18.0.254");
      host.restart();
    }
  }

  @Test
  void onlyAReusedAddressWaitsForAConntrackPurge() throws IOException {
    rig.enforce(DB);
    assertDelivery(db, other, 53, true);
    var stalled = new CompletableFuture<Boolean>().completeOnTimeout(false, 1, TimeUnit.MINUTES);
    var _ = host.kernel.conntrack().purge(Conntrack.Filter.ALL, _ -> stalled.join());
    host.apply(host.plan(List.of(web, other)), true);
    Pod late = rig.attach(host, Map.of());
    host.apply(host.plan(List.of(web, other, late)), true);
    assertDelivery(late, other, 54, true);
    assertThat(stalled).isNotDone();

    var reuse = CompletableFuture.runAsync(rig::sync);
    assertThat(catchThrowable(() -> reuse.get(300, TimeUnit.MILLISECONDS)))
        .isInstanceOf(TimeoutException.class);
    stalled.complete(false);
    reuse.join();
    assertDelivery(other, db, 53, false);
  }

  @Test
  @Tag("slow")
  void connectionsArePurgedFromATableThatIsTooLargeToDump() throws IOException {
    rig.enforce(DB);
    host.sh("echo 600 | tee /proc/sys/net/netfilter/nf_conntrack_udp_timeout*");
    assertDelivery(db, other, 53, true);
    for (int port = 1; port <= 4; port++) {
      int source = port;
      try (var socket = other.namespace().call(() -> new DatagramSocket(source))) {
        for (int to = 1; to <= 55_000; to++) {
          socket.send(new DatagramPacket(new byte[1], 1, web.ip(true), to));
        }
      }
    }
    assertThat(catchThrowable(() -> host.kernel.conntrack().dump(Conntrack.Filter.ALL).toList()))
        .hasMessageContaining("a dump of over");
    assertDelivery(other, db, 53, true);
    host.apply(host.plan(List.of(web, other)), true);
    rig.sync();
    assertDelivery(other, db, 53, false);
  }

  @Test
  void theSmallestPassRepairsAFilterInsideAnEndpoint() throws IOException {
    conntrack = false;
    host.restart();
    rig.enforce(DB);
    db.sh("nft flush ruleset");
    assertDelivery(other, db, 53, true);
    host.depth = ReconcileDepth.CHANGES;
    rig.sync();
    assertEnforced();
  }

  @Test
  void aResyncRepairsThePlainCopyWithoutANotification() {
    rig.enforce(DB, UNUSED);
    host.kernel.resync();
    rig.sync();
    host.sh("nft flush set bridge weft-policy isolated-ingress");
    host.kernel.nftables().takeDrift(Table.bridge("weft-policy"));
    host.kernel.resync();
    assertThat(host.apply(host.plan(rig.pods), true).damage()).hasSize(1);
    assertThat(host.sh("nft list set bridge weft-policy isolated-ingress"))
        .contains(db.record().id());
  }

  @Test
  void policyMovesToTheHostOnceItCanTrackConnections() throws IOException {
    conntrack = false;
    host.restart();
    rig.enforce(DB);
    assertThat(host.enforcer.hostSide()).isFalse();
    assertDelivery(db, other, 53, true);
    conntrack = true;
    host.depth = ReconcileDepth.RESYNC;
    rig.sync();
    assertThat(host.enforcer.hostSide()).isTrue();
    assertThat(db.sh("nft list tables")).isEmpty();
    assertDelivery(other, db, 53, true);
    assertEnforced();
    Pod late = rig.attach(host, Map.of("app", "db"));
    new PortFilters(host.kernel)
        .shut(
            new LocalPort(late.record().id(), late.record().mac())
                .withNetns(late.netns().toString()));
    rig.sync();
    assertDelivery(web, late, 53, true);
  }

  @Test
  void policyOutlivesEveryProcess() throws IOException {
    List<ProcessHandle> earlier = ProcessHandle.current().children().toList();
    rig.enforce(DB);
    host.restart();
    ProcessHandle.current()
        .children()
        .filter(child -> !earlier.contains(child))
        .forEach(ProcessHandle::destroy);
    host.sh("timeout 20 sh -c 'while nft list tables | grep -q owned; do sleep 0.02; done'");
    assertEnforced();
    rig.sync();
    assertEnforced();
  }

  @Test
  void anEndpointChangeTouchesAFewElementsAndNoRule() throws IOException {
    rig.enforce(DB);
    Pod late = rig.attach(rig.two, Map.of("app", "web"));
    assertDelivery(late, other, ++nextPort, false);
    assertDelivery(web, late, ++nextPort, false);
    try (NetlinkSubscription changes =
        host.namespace.call(
            () -> new NetlinkSubscription(Netlink.PROTOCOL_NETFILTER, NetlinkWatch.NFTABLES))) {
      rig.sync();
      rig.sync();
      // In each copy, six NFT_MSG_NEWSETELEM and the commit's NFT_MSG_NEWGEN.
      assertThat(changes.take())
          .map(message -> message.type() & 0xff)
          .hasSize(14)
          .containsOnly(12, 15);
    }
    assertDelivery(late, db, ++nextPort, true);
    rig.pods.remove(late);
    host.apply(host.plan(rig.pods), true);
    assertDelivery(late, db, ++nextPort, false);
  }

  @Test
  void theKernelsSetsDoNotMultiplyWithSelectors() throws IOException {
    String count = "nft list table bridge weft-policy | grep -c '^.set '";
    rig.enforce(dbAndSelectors(10));
    String few = host.sh(count);
    rig.enforce(dbAndSelectors(100));
    assertThat(host.sh(count)).isEqualTo(few);
    assertEnforced();
    assertThat(host.sh("nft --json list table bridge weft-policy")).contains("@selected-");
  }

  @Test
  void aPolicyChangeLeavesOtherSelectorsRulesAlone() throws IOException {
    String[] specs = dbAndSelectors(100);
    rig.enforce(specs);
    try (NetlinkSubscription changes =
        host.namespace.call(
            () -> new NetlinkSubscription(Netlink.PROTOCOL_NETFILTER, NetlinkWatch.NFTABLES))) {
      specs[0] = DB.replace("app: web", "app: none");
      rig.enforce(specs);
      // In each copy, NFT_MSG_NEWRULE for the router and for each IP version.
      assertThat(changes.take()).filteredOn(message -> (message.type() & 0xff) == 6).hasSize(6);
    }
    assertDelivery(web, db, ++nextPort, false);
  }

  @Test
  void aLargeChainIsFilledBeforeItIsUsed() throws IOException {
    String chains = "nft list chains bridge | grep 'chain policy-' | sort -u";
    String[] specs =
        IntStream.range(0, 200)
            .mapToObj(i -> i == 0 ? DB : DB.replace("app: web", "app: absent" + i))
            .toArray(String[]::new);
    rig.enforce(specs);
    assertEnforced();
    String before = host.sh(chains);
    specs[0] = DB.replace("app: web", "app: none");
    rig.enforce(specs);
    assertThat(host.sh(chains)).hasLineCount(1).isNotEqualTo(before);
    assertDelivery(web, db, ++nextPort, false);
  }

  /** {@link #DB}, and policies with selectors of their own that match db but admit nobody. */
  private static String[] dbAndSelectors(int count) {
    return IntStream.rangeClosed(0, count)
        .mapToObj(i -> i == 0 ? DB : withOwnSelector(i))
        .toArray(String[]::new);
  }

  private static String withOwnSelector(int number) {
    return """
    {podSelector: {matchLabels: {app: db}, matchExpressions: [{key: no%1$d, operator: DoesNotExist}]},
     ingress: [{from: [{podSelector: {matchLabels: {app: absent%1$d}}}]}]}
    """
        .formatted(number);
  }

  @Test
  void anAgentThatStartsKnowingLessNeitherOpensNorCloses_INV_NET_4() throws IOException {
    DesiredPolicy older = host.plan(rig.pods);
    rig.enforce(DB);
    host.restart();
    host.apply(older, true);
    assertEnforced();
    DesiredPolicy withoutWeb = host.plan(List.of(db, other));
    host.apply(withoutWeb, false);
    assertEnforced();
    host.apply(withoutWeb, true);
    assertDelivery(web, db, ++nextPort, false);

    host.restart();
    FilterNetwork n = older.networks().getFirst();
    host.apply(
        new DesiredPolicy(
            99,
            List.of(
                new FilterNetwork(
                    n.vni(), false, List.of(), n.ports(), n.addresses(), List.of(), n.preserved())),
            false),
        true);
    assertDelivery(other, db, ++nextPort, false);
  }

  @Test
  void filtersMoveToTheHostWithTheirConnections() throws IOException {
    rig.store(DB);
    DesiredPolicy desired = host.plan(rig.pods);
    host.enforcer = new PolicyEnforcer(host.kernel, () -> KernelSupport.NONE);
    host.apply(desired, true);
    assertThat(host.sh("nft list tables")).isEmpty();
    try (ServerSocket server = other.namespace().call(() -> new ServerSocket(80));
        Socket outbound = db.namespace().call(() -> new Socket(other.ip(false), 80));
        Socket accepted = server.accept()) {
      host.restart();
      host.apply(host.plan(List.of(db, other)), false);
      assertEnforced();
      host.apply(desired, true);
      assertThat(db.sh("nft list tables")).isEmpty();
      assertEnforced();
      accepted.getOutputStream().write(7);
      outbound.setSoTimeout(TIMEOUT_MILLIS);
      assertThat(outbound.getInputStream().read()).isEqualTo(7);
    }
  }

  @Test
  void nothingSlipsThroughOrIsLostWhileRulesAreReplaced() throws Exception {
    rig.enforce(DB);
    CompletableFuture<Void> changes =
        CompletableFuture.runAsync(() -> {
          for (int i = 0; i < 4; i++) {
            rig.enforce("{podSelector: {matchLabels: {app: db}}}", DB);
            host.restart();
            rig.enforce(DB);
          }
        });
    try {
      while (!changes.isDone()) {
        assertEnforced();
      }
    } finally {
      changes.get();
    }
  }

  @Test
  @Tag("slow")
  void theMostPoliciesFit() throws IOException {
    rig.enforce(
        IntStream.range(0, RegistryLimits.MAX_POLICIES_LEVEL_2)
            .mapToObj(i -> i == 999 ? DB : DB.replace("web", "web" + i))
            .toArray(String[]::new));
    assertEnforced();
  }

  private void assertEnforced() throws IOException {
    assertDelivery(web, db, ++nextPort, true);
    assertDelivery(other, db, ++nextPort, false);
  }

  /** Sends a fragmented datagram in each family, from and to the same port. */
  static void assertDelivery(Pod from, Pod to, int port, boolean expected) throws IOException {
    try (DatagramSocket sender = from.namespace().call(() -> new DatagramSocket(port));
        DatagramSocket receiver = to.namespace().call(() -> new DatagramSocket(port))) {
      receiver.setSoTimeout(expected ? TIMEOUT_MILLIS : 1);
      for (InetAddress address : to.record().ips()) {
        sender.send(new DatagramPacket(new byte[2_000], 2_000, address, port));
        Throwable timeout =
            catchThrowable(() -> receiver.receive(new DatagramPacket(new byte[1], 1)));
        assertThat(timeout == null)
            .as("%s reaches %s", from.record().name(), address)
            .isEqualTo(expected);
      }
    }
  }
}
