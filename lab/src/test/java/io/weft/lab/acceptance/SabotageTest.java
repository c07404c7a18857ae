package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.LabNetwork;
import io.weft.lab.PingLoop;
import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.node.api.view.EventView;
import io.weft.node.api.view.RegistryChangeView;
import io.weft.testing.Programs;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.FdbEntry;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelState;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.Neighbour;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Somebody changes what Weft keeps in the kernel, behind its back: it is repaired and told with
 * what was wrong, and no frame is on the wire in clear meanwhile (INV-NET-3, INV-SEC-1).
 */
@Tag("netns")
@Tag("slow")
final class SabotageTest {
  private static final MacAddress NOBODY = MacAddress.parse("02:00:00:00:00:99");
  private static final InetAddress NOWHERE = InetAddress.ofLiteral("10.99.0.99");
  private static final int NARROW_MTU = 1280;

  /** What is done, and what is told of it. */
  private record Sabotage(String told, KernelChange change) {}

  private static AcceptanceLab lab;
  private static Attached first;
  private static Attached second;

  @BeforeAll
  static void build() throws Exception {
    lab = AcceptanceLab.up(2);
    lab.createNetwork(1, "blue", "10.32.0.0/16");
    first = lab.attach(1, "blue", "first");
    second = lab.attach(2, "blue", "second");
    lab.untilAllPing(List.of(first, second));
  }

  @AfterAll
  static void remove() throws Exception {
    if (lab != null) {
      lab.close();
    }
  }

  /** What is told in the same words is never next to each other: it would be told once. */
  private static List<Sabotage> all(int vni, Kernel kernel) {
    String vxlan = DeviceNames.vxlan(vni);
    String bridge = DeviceNames.bridge(vni);
    String port = DeviceNames.port(first.view().id());
    MacAddress mac = MacAddress.parse(second.view().mac());
    InetAddress ip = second.address();
    InetAddress peer = LabNetwork.address(2);
    String unicast =
        kernel.dump().bridgeFdb().stream()
            .filter(e -> e.mac().equals(mac))
            .findFirst()
            .orElseThrow()
            .port();
    return List.of(
        new Sabotage(vxlan + " was missing", new KernelChange.DeleteLink(vxlan)),
        new Sabotage(bridge + " was missing", new KernelChange.DeleteLink(bridge)),
        new Sabotage(vxlan + " was down", new KernelChange.SetUp(vxlan, false)),
        new Sabotage(bridge + " was down", new KernelChange.SetUp(bridge, false)),
        new Sabotage(port + " was down", new KernelChange.SetUp(port, false)),
        new Sabotage(port + " was not a port of", new KernelChange.SetMaster(port, null)),
        new Sabotage(vxlan + " was not a port of", new KernelChange.SetMaster(vxlan, null)),
        new Sabotage("the MTU of " + vxlan, new KernelChange.SetMtu(vxlan, NARROW_MTU)),
        new Sabotage(
            vxlan + " had no FDB entry for " + mac,
            new KernelChange.RemoveFdb(new FdbEntry(vxlan, mac, peer))),
        new Sabotage(
            vxlan + " had a missing or incorrect neighbour entry for " + ip.getHostAddress(),
            new KernelChange.RemoveNeighbour(vxlan, ip)),
        new Sabotage(
            vxlan + " had no FDB entry for " + mac,
            new KernelChange.PutFdb(new FdbEntry(vxlan, mac, NOWHERE))),
        new Sabotage(
            vxlan + " had a missing or incorrect neighbour entry for " + ip.getHostAddress(),
            new KernelChange.PutNeighbour(new Neighbour(vxlan, ip, NOBODY))),
        new Sabotage(
            "the bridge had no FDB entry for " + mac,
            new KernelChange.RemoveBridgeFdb(unicast, mac)),
        new Sabotage(unicast + " was missing", new KernelChange.DeleteLink(unicast)),
        new Sabotage(unicast + " was down", new KernelChange.SetUp(unicast, false)));
  }

  /** Weft's part of the kernel's state, without the numbers that a device made anew gets. */
  private static Set<String> state(Kernel kernel) {
    KernelState dump = kernel.dump();
    Set<String> state = new TreeSet<>();
    for (LinkState link : dump.links()) {
      if (link.name().startsWith("wf")) {
        state.add(
            "%s %d %s %s %s %s %s"
                .formatted(
                    link.name(),
                    link.mtu(),
                    link.up(),
                    link.master(),
                    link.vxlan(),
                    link.bridge(),
                    link.port()));
      }
    }
    dump.fdb().forEach(entry -> state.add(entry.toString()));
    dump.neighbours().forEach(entry -> state.add(entry.toString()));
    dump.bridgeFdb().stream().filter(e -> e.fixed()).forEach(entry -> state.add(entry.toString()));
    return state;
  }

  private static long lastEvent() {
    return lab.client(1).events(0).events().getLast().index();
  }

  private static boolean told(long after, String what) {
    return lab.client(1).events(after + 1).events().stream()
        .filter(event -> event.type().equals("dataplane-mended"))
        .map(EventView::cause)
        .anyMatch(cause -> cause.contains(what));
  }

  @Test
  void kernelDriftIsRepairedAndReportedWithoutLeaks() throws Exception {
    byte[] inner =
        ByteBuffer.allocate(8)
            .put(first.address().getAddress())
            .put(second.address().getAddress())
            .array();
    int vni = lab.client(1).networks().networks().getFirst().vni();
    List<Long> millis = new ArrayList<>();
    try (NetworkNamespace host = lab.hostNamespace(1);
        Kernel kernel = LinuxKernel.open(host);
        NetworkNamespace wire = lab.wire();
        WireTap onWire = new WireTap(wire);
        NetworkNamespace endpoint = NetworkNamespace.open(first.netns());
        PingLoop _ = new PingLoop(endpoint, second.address())) {
      Set<String> before = state(kernel);
      for (Sabotage sabotage : all(vni, kernel)) {
        long event = lastEvent();
        long began = System.nanoTime();
        kernel.change(sabotage.change());
        AcceptanceLab.until(sabotage + " is repaired", () -> state(kernel).equals(before));
        millis.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
        AcceptanceLab.until(sabotage + " is told", () -> told(event, sabotage.told()));
        AcceptanceLab.until("frames pass after " + sabotage, () -> lab.pings(first, second));
      }
      assertThat(onWire.frames())
          .anyMatch(frame -> WireTest.isEsp(frame.bytes()))
          .noneMatch(frame -> frame.contains(inner));
    }
    System.out.printf("%d kinds of sabotage, repaired after %s ms%n", millis.size(), millis);
  }

  private static String iptables(int host, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("iptables", "-w", "5"));
    command.addAll(List.of(arguments));
    try (NetworkNamespace namespace = lab.hostNamespace(host)) {
      Process process =
          namespace.call(() -> Programs.command(command).redirectErrorStream(true).start());
      String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(process.waitFor()).as(said).isZero();
      return said;
    }
  }

  /** What Docker makes of each host that it runs on. */
  @Test
  void aFirewallThatDropsAllThatIsForwardedLetsFramesPassInsideOfANetwork() throws Exception {
    long event = lastEvent();
    iptables(1, "-P", "FORWARD", "DROP");
    iptables(2, "-P", "FORWARD", "DROP");
    AcceptanceLab.until("it is told", () -> told(event, "iptables lacked the FORWARD rule"));
    lab.untilAllPing(List.of(first, second));
    iptables(1, "-F", "FORWARD");
    AcceptanceLab.until(
        "the rule is back", () -> iptables(1, "-S", "FORWARD").contains("weft-bridged"));
    lab.untilAllPing(List.of(first, second));
  }

  private static boolean hasEvent(int host, String type, String cause) {
    return lab.client(host).events(0).events().stream()
        .anyMatch(event -> event.type().equals(type) && event.cause().contains(cause));
  }

  @Test
  void aPolicyHoldsThroughAFlushAndAKilledAgentUntilItIsRemoved() throws Exception {
    Path file =
        Files.writeString(
            lab.folder().resolve("db.yaml"),
            """
            name: db
            network: blue
            select: {app: db}
            allow: [{from: {app: web}, ports: [icmp]}]
            """);
    assertThat(lab.weft(2, "policy", "apply", file.toString()).out()).contains("app=web", "icmp");
    Attached db = lab.attach(2, "blue", "db", Map.of("app", "db"));
    assertThat(lab.pings(second, db)).as("a stranger on its own host").isFalse();
    Attached web = lab.attach(1, "blue", "web", Map.of("app", "web"));
    lab.untilAllPing(List.of(web, db));
    AcceptanceLab.until("it gets replies", () -> lab.pings(db, first));
    assertThat(lab.pings(first, db)).as("a stranger on another host").isFalse();
    AcceptanceLab.until("host 1 tells of it", () -> hasEvent(1, "policy-applied", "blue"));
    assertThat(lab.client(1).registryChanges(0, 0).entries().getFirst().changes())
        .extracting(RegistryChangeView::policy)
        .contains(lab.client(1).policies().policies().getFirst());

    try (NetworkNamespace host = lab.hostNamespace(2)) {
      host.run(new TableChange(Table.bridge("weft-policy")).delete()::commit);
    }
    AcceptanceLab.until("it is repaired", () -> hasEvent(2, "dataplane-mended", "weft-policy"));

    byte[] knock = {1};
    try (Echo stranger = new Echo(second.netns());
        Echo inside = new Echo(db.netns())) {
      lab.lab().kill(2);
      FutureTask<Boolean> restart =
          new FutureTask<>(() -> {
            lab.lab().start(2);
            lab.untilAllPing(List.of(web, db));
            return true;
          });
      Thread.ofPlatform().start(restart);
      while (!restart.isDone()) {
        stranger.send(db.address(), Echo.PORT, knock);
        Thread.sleep(1);
      }
      restart.get();
      assertThat(inside.receives(knock)).isFalse();
    }

    lab.client(1).removePolicy("db");
    Echo.untilEchoed(second, db, knock);
    lab.untilAllPing(List.of(first, second, db));
  }
}
