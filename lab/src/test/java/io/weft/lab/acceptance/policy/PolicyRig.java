package io.weft.lab.acceptance.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.collect.PersistentMap;
import io.weft.hostnet.policy.BrNetfilterModule;
import io.weft.hostnet.policy.KernelSupport;
import io.weft.hostnet.policy.PolicyEnforcer;
import io.weft.hostnet.service.Listener;
import io.weft.hostnet.service.ServiceManager;
import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.ip.AddressOrder;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.input.PolicyViews;
import io.weft.node.services.SocketTable;
import io.weft.node.testing.Netns;
import io.weft.overlay.endpoint.AllowedAddresses;
import io.weft.overlay.format.NetworkPolicyReader;
import io.weft.overlay.input.YamlDocument;
import io.weft.overlay.planner.NetworkEndpoints;
import io.weft.overlay.planner.PlacedEndpoint;
import io.weft.overlay.planner.Plan;
import io.weft.overlay.policy.PolicyPlanner;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.cluster.ClusterCommands;
import io.weft.overlay.registry.cluster.ClusterCommands.RaiseFeatureLevel;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.policies.PolicyCommands;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.security.identity.NodeId;
import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import io.weft.vxlan.attach.PortWiring;
import io.weft.vxlan.desired.Bandwidth;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.EndpointNamespace;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.LocalWorkload;
import io.weft.vxlan.desired.ServiceNetwork;
import io.weft.vxlan.desired.Settled;
import io.weft.vxlan.kernel.CachedKernel;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.kernel.Neighbour;
import io.weft.vxlan.kernel.PortSettings;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.ReconcileDepth;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The real reader, registry, planner and enforcer on two hosts. A veth pair stands in for the
 * tunnel.
 */
final class PolicyRig implements AutoCloseable {
  private static final NodeId NODE = NodeId.ofBytes(new byte[NodeId.BYTES]);

  record Pod(Node node, NetworkNamespace namespace, EndpointRecord record) {
    Path netns() {
      return Path.of(path(namespace));
    }

    InetAddress ip(boolean ipv6) {
      return record.ips().get(ipv6 ? 1 : 0);
    }

    String sh(String script) {
      return PolicyRig.sh(namespace, script);
    }
  }

  final class Node {
    final NetworkNamespace namespace = newNamespace();
    Kernel kernel = namespace.call(CachedKernel::openForLinks);
    final PolicyPlanner planner = new PolicyPlanner();
    ReconcileDepth depth = ReconcileDepth.DRIFT;
    @Nullable List<ServiceNetwork> services;
    boolean socketMatch = true;
    List<Listener> listeners = List.of();
    private ServiceManager balancer;
    PolicyEnforcer enforcer = start();

    /** Whether the other host has yet to confirm this host's endpoints. */
    boolean unconfirmed;

    /** Whether {@link PolicyRig#sync} skips this host, as if its agent were down. */
    boolean down;

    private PolicyEnforcer start() {
      balancer =
          new ServiceManager(
              kernel, BrNetfilterModule.onDemand(), () -> socketMatch, () -> listeners);
      return namespace.call(() ->
          new PolicyEnforcer(
              kernel, () -> support.apply(KernelSupport.load()), SocketTable::tcpConnections));
    }

    /** A bridge notices a port's carrier up to a second late. */
    void awaitPorts() {
      sh("timeout 20 sh -c 'while bridge link | grep -qv forwarding; do sleep 0.02; done'");
    }

    /** Stops and starts the enforcer, which then has applied nothing. */
    void restart() {
      enforcer.stopRejecting();
      kernel.close();
      kernel = namespace.call(CachedKernel::openForLinks);
      enforcer = start();
    }

    DesiredPolicy plan(List<Pod> known) {
      PersistentMap<String, EndpointRecord> local = PersistentMap.empty();
      PersistentMap<InetAddress, PlacedEndpoint> holders =
          PersistentMap.empty(AddressOrder.BY_OCTETS);
      PersistentMap<String, LocalPort> ports = PersistentMap.empty();
      for (Pod pod : known) {
        if (pod.node().equals(this)) {
          var port =
              new LocalPort(
                  pod.record().id(),
                  pod.record().mac(),
                  EndpointNamespace.NONE,
                  Bandwidth.UNLIMITED,
                  workload);
          local = local.with(port.endpointId(), pod.record());
          ports = ports.with(port.deviceName(), port.withNetns(path(pod.namespace())));
        }
        for (InetAddress ip : pod.record().ips()) {
          holders = holders.with(ip, new PlacedEndpoint(NODE, pod.record()));
        }
      }
      NetworkEndpoints endpoints =
          new NetworkEndpoints(
              network.id(), network.vni(), Optional.of(network), local, ports, holders, List.of());
      planner.owner(1);
      planner.unconfirmed(unconfirmed ? local : PersistentMap.empty());
      return planner
          .addTo(
              new Plan(
                  DesiredState.empty(InetAddress.getLoopbackAddress()),
                  List.of(),
                  List.of(endpoints)),
              registry,
              registry.policyIndex())
          .policy();
    }

    /** The plan with this host as the network's gateway. */
    DesiredPolicy routedPlan(IpPrefix gateway) {
      DesiredPolicy plan = plan(pods);
      FilterNetwork n = plan.networks().getFirst();
      var routed =
          new FilterNetwork(
              n.vni(),
              true,
              n.policies(),
              n.ports(),
              n.addresses(),
              List.of(gateway),
              n.preserved(),
              n.catalog(),
              n.subnets());
      return new DesiredPolicy(plan.revision(), List.of(routed), true);
    }

    ApplyReport apply(DesiredPolicy desired, boolean settled) {
      return apply(desired, settled ? Settled.ALL : Settled.only(List.of()));
    }

    ApplyReport apply(DesiredPolicy desired, Settled settled) {
      DesiredState state =
          DesiredState.empty(InetAddress.getLoopbackAddress())
              .withPolicy(desired)
              .withSettled(settled)
              .withServices(Optional.ofNullable(services));
      ApplyReport report =
          namespace.call(() -> enforcer.apply(state, depth).and(balancer.apply(state, depth)));
      assertThat(report.failures()).isEmpty();
      if (services != null) {
        var _ = kernel.conntrack().dump(Conntrack.Filter.ALL); // waits for purges
      }
      return report;
    }

    /** What the reconciler does to the ports of a network with services. */
    void hairpin() {
      PortSettings settings = new PortSettings(true, true, true, false);
      kernel.links().stream()
          .filter(link -> DeviceNames.isPort(link.name()) && link.master() != null)
          .forEach(link -> kernel.change(new KernelChange.TunePort(link.name(), settings)));
    }

    String sh(String script) {
      return PolicyRig.sh(namespace, script);
    }
  }

  LocalWorkload workload = LocalWorkload.ATTACHED;
  final RegistryState registry = new RegistryState();
  final List<Pod> pods = new ArrayList<>();
  final Node one;
  final Node two;
  private final List<NetworkNamespace> namespaces = new ArrayList<>();
  private final UnaryOperator<KernelSupport> support;
  final Network network;
  private long index;

  /** {@code support} can take features away from the kernel. */
  PolicyRig(UnaryOperator<KernelSupport> support) {
    this.support = support;
    run(
        new ClusterCommands.CreateGenesis(
            "c", Blob.of(new byte[1]), NODE, "host", Blob.of(new byte[1]), 1_000));
    run(RaiseFeatureLevel.to(FeatureLevel.SUPPORTED, registry));
    run(NetworkCommands.CreateNetwork.named("default"));
    network = registry.network("default").orElseThrow();
    one = new Node();
    two = new Node();
    one.sh(
        "ip link add wfx%1$d index 99 type veth peer name wfx%1$d netns %2$s"
            .formatted(network.vni(), path(two.namespace)));
    for (Node node : List.of(one, two)) {
      node.sh(
          "ip link add wfb%1$d up type bridge mcast_snooping 0; ip link set wfx%1$d master wfb%1$d up"
              .formatted(network.vni()));
    }
  }

  /** Attaches endpoint N at 10.32.0.N and fd00::N, without planning it. */
  Pod attach(Node node, Map<String, String> labels, String... allowed) {
    int n = pods.size() + 1;
    List<IpPrefix> prefixes =
        List.of(IpPrefix.parse("10.32.0." + n + "/16"), IpPrefix.parse("fd00::" + n + "/64"));
    EndpointRecord record =
        new EndpointRecord(
            "%011d".formatted(n),
            "pod" + n,
            network.id(),
            network.vni(),
            prefixes.stream().map(IpPrefix::address).toList(),
            new MacAddress(0x0200_0000_0000L + n),
            new TreeMap<>(labels),
            1,
            List.of(),
            List.of(),
            AllowedAddresses.parse(List.of(allowed)),
            null);
    Pod pod = new Pod(node, newNamespace(), record);
    new PortWiring(node.kernel)
        .attach(Path.of(path(pod.namespace())), "eth0", record.id(), record.mac(), prefixes, 1_500);
    // With static neighbours, a packet is delivered or dropped within the call that sends it.
    for (Pod other : pods) {
      introduce(pod, other);
      introduce(other, pod);
    }
    String bridge = DeviceNames.bridge(network.vni());
    if (node.kernel.link(bridge).isPresent()) { // the rules must hold even for an unplanned port
      node.kernel.change(new KernelChange.SetMaster(DeviceNames.port(record.id()), bridge));
    }
    node.awaitPorts();
    pods.add(pod);
    return pod;
  }

  private static void introduce(Pod pod, Pod neighbour) {
    try (Kernel inside = LinuxKernel.open(pod.namespace())) {
      neighbour
          .record()
          .ips()
          .forEach(ip ->
              inside.change(
                  new KernelChange.PutNeighbour(
                      new Neighbour("eth0", ip, neighbour.record().mac()))));
    }
  }

  /** Replaces the registry's policies with p0, p1... of these specs. */
  void store(String... specs) {
    registry.policies().forEach(policy -> run(new PolicyCommands.RemovePolicy(policy.id())));
    for (int i = 0; i < specs.length; i++) {
      String manifest =
          "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: p%d}, spec: %s}"
              .formatted(i, specs[i]);
      new NetworkPolicyReader(null, _ -> {})
          .read(YamlDocument.parse(manifest).root())
          .forEach(policy ->
              run(new PolicyCommands.ApplyPolicy(PolicyViews.policy(PolicyViews.view(policy)))));
    }
    assertThat(registry.policies()).hasSameSizeAs(specs);
  }

  /** Adds or replaces a policy in Weft's own format. */
  void storeShort(String yaml) {
    PolicyViews.parse("test", yaml, "default", _ -> {})
        .forEach(view -> run(new PolicyCommands.ApplyPolicy(PolicyViews.policy(view))));
  }

  void enforce(String... specs) {
    store(specs);
    sync();
  }

  void sync() {
    Stream.of(one, two)
        .filter(node -> !node.down)
        .forEach(node -> assertThat(node.apply(node.plan(pods), true).damage()).isEmpty());
  }

  private void run(RegistryCommand command) {
    byte[] key = ByteBuffer.allocate(RegistryLimits.IDEMPOTENCY_KEY_BYTES).putLong(++index).array();
    registry.apply(index, index, RegistryCodec.encode(key, command));
  }

  NetworkNamespace newNamespace() {
    Prerequisite.requireNetworkSetup();
    try {
      namespaces.add(NetworkNamespace.createPrivate());
    } catch (MissingCapabilityException e) {
      throw Netns.skipOrFail(e);
    }
    return namespaces.getLast();
  }

  static String path(NetworkNamespace namespace) {
    return "/proc/" + ProcessHandle.current().pid() + "/fd/" + namespace.fd();
  }

  static String sh(NetworkNamespace namespace, String script) {
    return namespace.call(() -> {
      Process process = Programs.command("sh", "-ec", script).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(process.waitFor()).as("%s: %s", script, output).isZero();
      return output;
    });
  }

  @Override
  public void close() {
    for (Node node : List.of(one, two)) {
      node.services = null;
      node.apply(DesiredPolicy.NONE, true);
      node.kernel.close();
    }
    namespaces.forEach(NetworkNamespace::close);
  }
}
