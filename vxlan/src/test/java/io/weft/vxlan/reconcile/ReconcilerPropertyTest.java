package io.weft.vxlan.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.testing.Gen;
import io.weft.testing.Inputs;
import io.weft.testing.PropertyTest;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.DesiredRouting;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.RemoteEndpoint;
import io.weft.vxlan.desired.Settled;
import io.weft.vxlan.kernel.BridgeFdbEntry;
import io.weft.vxlan.kernel.CachedKernel;
import io.weft.vxlan.kernel.FdbEntry;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelState;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.Namespaces;
import io.weft.vxlan.kernel.Neighbour;
import io.weft.vxlan.kernel.PortSettings;
import io.weft.vxlan.kernel.VethSpec;
import io.weft.vxlan.kernel.VxlanFactory;
import io.weft.vxlan.kernel.VxlanSpec;
import io.weft.vxlan.testing.ModelKernel;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** INV-NET-2 and INV-NET-3 on the model kernel, from any state to any other. */
class ReconcilerPropertyTest {

  private static final InetAddress HERE = InetAddress.ofLiteral("10.99.0.1");
  private static final List<String> FOREIGN =
      List.of("docker0", "vxlan100", "wfb007", "wfx99999999");
  private final Reconciler reconciler = new Reconciler(7943, true);

  @PropertyTest
  void anyStateBecomesTheDesiredOneInOneRunAndASecondChangesNothing(Inputs inputs) {
    long before = inputs.get("before", Gen.seeds());
    long after = inputs.get("after", Gen.seeds());
    long damage = inputs.get("damage", Gen.seeds());
    ModelKernel kernel = new ModelKernel();
    foreign(kernel);
    endpoints(kernel);
    List<LinkState> foreignBefore = foreignLinks(kernel);
    reconciler.reconcile(kernel, VxlanFactory.IN_PLACE, desired(new Random(before)));
    damage(kernel, new Random(damage));
    DesiredState desired = desired(new Random(after));

    ReconcileReport report = reconciler.reconcile(kernel, VxlanFactory.IN_PLACE, desired);

    assertThat(report.failures()).isEmpty();
    assertAsDesired(kernel.dump(), desired);
    assertThat(reconciler.plan(desired, kernel.dump()).changes()).isEmpty();
    assertThat(foreignLinks(kernel)).isEqualTo(foreignBefore);
    assertThat(kernel.link("wfe00000000002")).isPresent();
    assertThat(kernel.dump().fdb())
        .contains(new FdbEntry("vxlan100", mac(1), InetAddress.ofLiteral("10.99.0.9")));
  }

  @PropertyTest
  void whatLeadsToHostsThatAreNotHeardOfYetStaysAsItWas_INV_NET_4(Inputs inputs) {
    long before = inputs.get("before", Gen.seeds());
    long after = inputs.get("after", Gen.seeds());
    long heard = inputs.get("heard", Gen.seeds());
    ModelKernel kernel = new ModelKernel();
    endpoints(kernel);
    reconciler.reconcile(kernel, VxlanFactory.IN_PLACE, desired(new Random(before)));
    KernelState former = kernel.dump();
    RandomGenerator random = new Random(heard);
    DesiredState desired =
        desired(new Random(after))
            .withSettled(Settled.only(random.nextBoolean() ? List.of(vtep(random)) : List.of()));

    ReconcileReport report = reconciler.reconcile(kernel, VxlanFactory.IN_PLACE, desired);

    assertThat(report.failures()).isEmpty();
    KernelState now = kernel.dump();
    assertThat(reconciler.plan(desired, now).changes()).isEmpty();
    for (DesiredNetwork network : desired.networks()) {
      TreeSet<MacAddress> wanted = new TreeSet<>();
      network.remotes().forEach(remote -> wanted.add(remote.mac()));
      TreeSet<MacAddress> left = new TreeSet<>();
      for (FdbEntry entry : former.fdb()) {
        if (entry.device().equals(network.vxlanName())
            && !desired.isSettled(entry.vtep())
            && !wanted.contains(entry.mac())) {
          assertThat(now.fdb()).contains(entry);
          left.add(entry.mac());
        }
      }
      for (Neighbour neighbour : former.neighbours()) {
        if (neighbour.device().equals(network.vxlanName()) && left.contains(neighbour.mac())) {
          assertThat(now.neighbours()).anyMatch(n -> n.ip().equals(neighbour.ip()));
        }
      }
    }
  }

  @PropertyTest(tries = 200)
  @Tag("ci")
  void anIncrementalPassMakesTheChangesOfAFullOne(Inputs inputs) {
    ModelKernel kernel = new ModelKernel();
    compareWithFullPasses(kernel, kernel, new Random(inputs.get("history", Gen.seeds())), 40);
  }

  @PropertyTest(tries = 40)
  void remoteMacsEndUpOnTheTapPortOfTheirPeer(Inputs inputs) {
    Random random = new Random(inputs.get("history", Gen.seeds()));
    ModelKernel kernel = new ModelKernel();
    endpoints(kernel);
    for (int queues : List.of(0, 3, 2, 0)) {
      TapLayout taps = new TapLayout(queues, peer -> peer.getAddress()[3] % queues);
      Reconciler full = new Reconciler(7943, true, taps);
      var incremental = new IncrementalReconciler(full, kernel, VxlanFactory.IN_PLACE);
      DesiredState desired = desired(random);
      for (int pass = 0; pass < 5; pass++) {
        switch (random.nextInt(4)) {
          case 0 -> damage(kernel, random);
          case 1 -> damageOneEntry(kernel, random);
          case 2 -> desired = desired(random);
          default -> desired = withOtherEndpoints(desired, random);
        }
        assertThat(incremental.reconcile(desired).failures()).isEmpty();
        assertThat(full.plan(desired, kernel.dump()).changes()).isEmpty();
        List<BridgeFdbEntry> expected = new ArrayList<>();
        for (DesiredNetwork network : desired.networks()) {
          for (RemoteEndpoint remote : network.remotes()) {
            String suffix = queues == 0 ? "" : "t" + taps.queueOf().applyAsInt(remote.vtep());
            expected.add(new BridgeFdbEntry(network.vxlanName() + suffix, remote.mac(), true));
          }
        }
        assertThat(kernel.dump().bridgeFdb())
            .filteredOn(e -> e.port().startsWith("wfx"))
            .containsExactlyInAnyOrderElementsOf(expected);
        assertThat(kernel.links())
            .filteredOn(LinkState::isTap)
            .hasSize(queues * desired.networks().size());
      }
    }
  }

  @Test
  void notificationsOfTheRealKernelRevealAllThatADumpDoes() {
    try (NetworkNamespace namespace = Namespaces.create();
        Kernel cached = namespace.call(CachedKernel::open);
        Kernel other = LinuxKernel.open(namespace)) {
      compareWithFullPasses(cached, other, new Random(1), 80);
    }
  }

  @Test
  void changesAreNotMissedWhenNotificationsOverflow() {
    try (NetworkNamespace namespace = Namespaces.create();
        Kernel cached = namespace.call(CachedKernel::open);
        Kernel other = LinuxKernel.open(namespace)) {
      var incremental = new IncrementalReconciler(reconciler, cached, VxlanFactory.IN_PLACE);
      DesiredState desired = one(List.of(), List.of(), Settled.ALL);
      incremental.reconcile(desired);
      assertThat(incremental.reconcile(desired).plan().changes()).isEmpty();
      other.apply(
          IntStream.range(0, 5_000)
              .mapToObj(i -> new KernelChange.PutFdb(new FdbEntry("wfx1", mac(i), HERE)))
              .toList());

      assertThat(incremental.reconcile(desired).damage()).hasSize(5_000);
      assertThat(other.dump().fdb()).isEmpty();
    }
  }

  private void compareWithFullPasses(Kernel kernel, Kernel other, Random random, int passes) {
    foreign(other);
    endpoints(other);
    var incremental = new IncrementalReconciler(reconciler, kernel, VxlanFactory.IN_PLACE);
    DesiredState desired = desired(random);
    for (int pass = 0; pass < passes; pass++) {
      switch (random.nextInt(10)) {
        case 0 -> desired = desired(random);
        case 1 -> damage(other, random);
        case 2 -> desired = desired.withSettled(Settled.allBut(List.of(vtep(random))));
        case 3, 4, 5 -> desired = withOtherEndpoints(desired, random);
        default -> damageOneEntry(other, random);
      }
      List<KernelChange> full = reconciler.plan(desired, other.dump()).changes();
      assertThat(incremental.reconcile(desired).plan().changes())
          .as("pass %d", pass)
          .isEqualTo(full);
    }
  }

  private static DesiredState withOtherEndpoints(DesiredState before, Random random) {
    TreeMap<Integer, DesiredNetwork> networks = new TreeMap<>();
    before.networks().forEach(network -> networks.put(network.vni(), network));
    for (DesiredNetwork n : desired(random).networks()) {
      networks.computeIfPresent(
          n.vni(),
          (vni, old) ->
              new DesiredNetwork(
                  vni,
                  old.mtu(),
                  n.portsByDevice(),
                  n.fdb(),
                  n.neighbours(),
                  n.floodTo(),
                  old.floodAndLearn() ^ (random.nextInt(8) == 0),
                  DesiredRouting.NONE));
    }
    return new DesiredState(HERE, List.copyOf(networks.values()), List.of(), before.settled());
  }

  private static void damageOneEntry(Kernel kernel, Random random) {
    List<KernelChange> choices = new ArrayList<>();
    KernelState state = kernel.dump();
    for (FdbEntry entry : state.fdb()) {
      choices.add(new KernelChange.RemoveFdb(entry));
      choices.add(new KernelChange.PutFdb(new FdbEntry(entry.device(), entry.mac(), vtep(random))));
      choices.add(new KernelChange.RemoveBridgeFdb(entry.device(), entry.mac()));
      choices.add(
          new KernelChange.PutBridgeFdb(port(1 + random.nextInt(3)).deviceName(), entry.mac()));
    }
    for (Neighbour entry : state.neighbours()) {
      choices.add(new KernelChange.RemoveNeighbour(entry.device(), entry.ip()));
      choices.add(
          new KernelChange.PutNeighbour(
              new Neighbour(entry.device(), entry.ip(), mac(1 + random.nextInt(8)))));
    }
    for (int i = 1; i <= 3; i++) {
      choices.add(new KernelChange.SetUp(port(i).deviceName(), false));
      choices.add(new KernelChange.TunePort("wfx" + i, new PortSettings(true, true)));
    }
    var _ = kernel.apply(List.of(choices.get(random.nextInt(choices.size()))));
  }

  /** An address that its service took along: its MAC is here now, whoever had it before. */
  @Test
  void localEndpointOverridesAnEntryForAnUnsettledHost_INV_NET_4() {
    ModelKernel kernel = new ModelKernel();
    endpoints(kernel);
    RemoteEndpoint there =
        new RemoteEndpoint(
            mac(1), List.of(InetAddress.ofLiteral("10.0.1.7")), InetAddress.ofLiteral("10.99.0.2"));
    reconciler.reconcile(
        kernel, VxlanFactory.IN_PLACE, one(List.of(port(2)), List.of(there), Settled.ALL));
    assertThat(kernel.dump().fdb()).anyMatch(entry -> entry.mac().equals(mac(1)));

    LocalPort here = new LocalPort(port(1).endpointId(), mac(1));
    reconciler.reconcile(
        kernel,
        VxlanFactory.IN_PLACE,
        one(List.of(here, port(2)), List.of(), Settled.only(List.of())));
    assertThat(kernel.dump().fdb()).noneMatch(entry -> entry.mac().equals(mac(1)));
    assertThat(kernel.dump().bridgeFdb()).noneMatch(entry -> entry.mac().equals(mac(1)));
  }

  private static DesiredState one(
      List<LocalPort> ports, List<RemoteEndpoint> remotes, Settled settled) {
    DesiredNetwork network = new DesiredNetwork(1, 1400, ports, remotes, List.of());
    return new DesiredState(HERE, List.of(network), List.of()).withSettled(settled);
  }

  private static void foreign(Kernel kernel) {
    kernel.change(new KernelChange.CreateBridge("docker0", 1500));
    kernel.change(new KernelChange.CreateBridge("wfb007", 1500));
    kernel.change(new KernelChange.CreateBridge("wfx99999999", 1500));
    kernel.createVxlan(new VxlanSpec("vxlan100", 100, HERE, 4789, 1450, false));
    kernel.change(
        new KernelChange.PutFdb(
            new FdbEntry("vxlan100", mac(1), InetAddress.ofLiteral("10.99.0.9"))));
  }

  private static void endpoints(Kernel kernel) {
    for (int i = 1; i <= 3; i++) {
      kernel.change(
          new KernelChange.CreateVeth(
              new VethSpec(port(i).deviceName(), "", 1500, "far" + i, null, -1)));
    }
  }

  private static List<LinkState> foreignLinks(ModelKernel kernel) {
    return kernel.links().stream().filter(link -> FOREIGN.contains(link.name())).toList();
  }

  private static LocalPort port(int number) {
    return new LocalPort("0000000000" + number);
  }

  private static MacAddress mac(int number) {
    return new MacAddress(0x0200_0000_0000L + number);
  }

  private static DesiredState desired(RandomGenerator random) {
    List<DesiredNetwork> networks = new ArrayList<>();
    for (int vni = 1; vni <= 3; vni++) {
      if (random.nextInt(4) == 0) {
        continue;
      }
      List<LocalPort> ports = random.nextBoolean() ? List.of(port(vni)) : List.of();
      List<RemoteEndpoint> remotes = new ArrayList<>();
      TreeSet<Integer> numbers = new TreeSet<>();
      for (int i = random.nextInt(5); i > 0; i--) {
        numbers.add(1 + random.nextInt(8));
      }
      for (int number : numbers) {
        List<InetAddress> ips = new ArrayList<>();
        ips.add(InetAddress.ofLiteral("10.0." + vni + "." + number));
        if (random.nextBoolean()) {
          ips.add(InetAddress.ofLiteral("fd00::" + number));
        }
        remotes.add(new RemoteEndpoint(mac(number), ips, vtep(random)));
      }
      List<InetAddress> flood = random.nextBoolean() ? List.of(vtep(random)) : List.of();
      int mtu = 1400 + 10 * random.nextInt(3);
      networks.add(new DesiredNetwork(vni, mtu, ports, remotes, flood));
    }
    return new DesiredState(HERE, networks, List.of());
  }

  private static InetAddress vtep(RandomGenerator random) {
    return InetAddress.ofLiteral("10.99.0." + (2 + random.nextInt(4)));
  }

  /** What administrators and accidents do. */
  private static void damage(Kernel kernel, RandomGenerator random) {
    for (int i = random.nextInt(12); i > 0; i--) {
      int vni = 1 + random.nextInt(3);
      String vxlan = "wfx" + vni;
      MacAddress mac = mac(1 + random.nextInt(8));
      KernelChange change =
          switch (random.nextInt(10)) {
            case 0 -> new KernelChange.DeleteLink(vxlan);
            case 1 -> new KernelChange.DeleteLink("wfb" + vni);
            case 2 -> new KernelChange.SetUp(vxlan, false);
            case 3 -> new KernelChange.SetMaster(vxlan, random.nextBoolean() ? "docker0" : null);
            case 4 -> new KernelChange.PutFdb(new FdbEntry(vxlan, mac, vtep(random)));
            case 5 -> new KernelChange.RemoveBridgeFdb(vxlan, mac);
            case 6 ->
                new KernelChange.PutNeighbour(
                    new Neighbour(vxlan, InetAddress.ofLiteral("10.0.1." + i), mac));
            case 7 -> new KernelChange.SetMtu("wfb" + vni, 1280);
            case 8 -> new KernelChange.SetMaster(port(vni).deviceName(), "wfb" + vni);
            default ->
                new KernelChange.CreateVxlan(new VxlanSpec(vxlan, vni, HERE, 8472, 1300, false));
          };
      var _ = kernel.apply(List.of(change));
    }
  }

  private static void assertAsDesired(KernelState actual, DesiredState desired) {
    List<FdbEntry> fdb = new ArrayList<>();
    List<BridgeFdbEntry> stations = new ArrayList<>();
    List<Neighbour> neighbours = new ArrayList<>();
    TreeSet<String> devices = new TreeSet<>();
    for (DesiredNetwork network : desired.networks()) {
      String device = network.vxlanName();
      devices.add(device);
      devices.add(network.bridgeName());
      assertThat(actual.link(device).orElseThrow().master()).isEqualTo(network.bridgeName());
      assertThat(actual.link(device).orElseThrow().up()).isTrue();
      assertThat(actual.link(device).orElseThrow().mtu()).isEqualTo(network.mtu());
      for (LocalPort port : network.ports()) {
        assertThat(actual.link(port.deviceName()).orElseThrow().master())
            .isEqualTo(network.bridgeName());
      }
      for (RemoteEndpoint remote : network.remotes()) {
        fdb.add(new FdbEntry(device, remote.mac(), remote.vtep()));
        stations.add(new BridgeFdbEntry(device, remote.mac(), true));
        remote
            .neighbourAddresses()
            .forEach(ip -> neighbours.add(new Neighbour(device, ip, remote.mac())));
      }
      network.floodTo().forEach(vtep -> fdb.add(new FdbEntry(device, MacAddress.ZERO, vtep)));
    }
    assertThat(actual.fdb().stream().filter(entry -> !entry.device().equals("vxlan100")))
        .containsExactlyInAnyOrderElementsOf(fdb);
    assertThat(actual.bridgeFdb()).containsExactlyInAnyOrderElementsOf(stations);
    assertThat(actual.neighbours()).containsExactlyInAnyOrderElementsOf(neighbours);
    assertThat(
            actual.links().stream()
                .map(LinkState::name)
                .filter(name -> name.startsWith("wfb") || name.startsWith("wfx"))
                .filter(name -> !FOREIGN.contains(name)))
        .containsExactlyInAnyOrderElementsOf(devices);
  }
}
