package io.weft.overlay.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.MemberState;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.MacAddress;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.hosts.HostCommands;
import io.weft.overlay.registry.leases.LeaseCommands;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.security.identity.NodeId;
import io.weft.testing.Gen;
import io.weft.testing.Inputs;
import io.weft.testing.PropertyTest;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.desired.SecurityAssociation;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** INV-NET-2: the plan is a function of its inputs, whatever changes led to them. */
class IncrementalPlannerTest {
  private static final int HOSTS = 4;
  private static final SecurityAssociation SA =
      new SecurityAssociation(300, new byte[32], new byte[4]);

  @PropertyTest(tries = 100)
  void afterAnyChangesThePlanEqualsAFullReplan(Inputs inputs) {
    Random random = new Random(inputs.get("history", Gen.seeds()));
    World world = new World(HOSTS);
    List<Network> networks = world.registry.networks();
    Planner planner = new Planner(world.input());
    ClusterEndpoints endpoints = ClusterEndpoints.NONE;
    for (int step = 0; step < 150; step++) {
      NodeId host = World.host(1 + random.nextInt(HOSTS));
      String id = "%011x".formatted(random.nextInt(4));
      Network network = networks.get(random.nextInt(4) / 3);
      switch (random.nextInt(10)) {
        case 0, 1 -> {
          NodeId changed = changeHosts(world, random);
          if (random.nextInt(4) == 0) {
            planner.hostsChanged(world.input());
          } else {
            planner.peersChanged(only(changed, world.input()), List.of(changed));
          }
        }
        case 2 -> {
          world.skip(random.nextInt(800));
          world.run(command(network, host, random));
          world.registry.changes().forEach(planner::registryChanged);
        }
        case 3, 4 -> endpoints = endpoints.with(host, endpoints.of(host).without(id));
        default ->
            endpoints =
                endpoints.with(host, endpoints.of(host).with(id, endpoint(id, network, random)));
      }
      if (random.nextBoolean()) {
        var paths = world.namespaces();
        for (String local : paths.keySet()) {
          paths = random.nextInt(4) == 0 ? paths.without(local) : paths;
        }
        assertThat(planner.plan(endpoints, paths))
            .as("step %d", step)
            .isEqualTo(new Planner(world.input()).plan(endpoints, paths));
      }
    }
  }

  @Test
  void idlePeersKeepTheirForwardingEntriesAndAddressClaims() {
    World world = new World(HOSTS);
    IpAddress base = world.registry.network("a").orElseThrow().subnet().base();
    world.local("a", base.plus(2).toString());
    world.peer(2);
    world.peer(3).endpoint("a", base.plus(2 * 256 + 2).toString()).idle = true;
    world.peer(4).idle = true;
    world.peer(4).vtep = World.vtep(3);

    Plan plan = world.plan();

    assertThat(plan.desired().tunnels())
        .extracting(DesiredTunnel::peer)
        .containsExactly(World.vtep(2));
    assertThat(plan.desired().networks().getFirst().floodTo()).containsExactly(World.vtep(3));
    assertThat(plan.findings())
        .containsExactly(
            new Finding.SharedTunnelAddress(World.vtep(3), World.host(3), World.host(4)));
  }

  private static PlannerInput only(NodeId peer, PlannerInput all) {
    return new PlannerInput(
        all.self(),
        all.localVtep(),
        all.driver(),
        all.innerMtu(),
        all.registry(),
        all.peers().stream().filter(other -> other.id().equals(peer)).toList());
  }

  private static NodeId changeHosts(World world, Random random) {
    int number = 2 + random.nextInt(HOSTS - 1);
    World.Peer peer = world.peer(number);
    switch (random.nextInt(9)) {
      case 0 -> world.peers.remove(number);
      case 1 -> peer.vtep = World.vtep(1 + random.nextInt(2 * HOSTS));
      case 2 -> peer.known = random.nextInt(3) > 0;
      case 3 -> peer.innerMtu = 1_200 + random.nextInt(300);
      case 4 -> world.innerMtu = 1_200 + random.nextInt(300);
      case 5 -> peer.keys = new PeerKeys(peer.vtep, List.of(SA), SA);
      case 6 -> peer.idle = !peer.idle;
      default -> peer.state = List.of(MemberState.values()).get(random.nextInt(4));
    }
    return peer.id;
  }

  private static RegistryCommand command(Network network, NodeId host, Random random) {
    return switch (random.nextInt(8)) {
      case 0 -> new HostCommands.FenceHost(host);
      case 1 -> new HostCommands.ReleaseHost(host);
      case 2 -> new HostCommands.RegisterHost(host, "again");
      case 3 -> new NetworkCommands.RemoveNetwork("b");
      case 4 -> NetworkCommands.CreateNetwork.named("b");
      default -> new LeaseCommands.LeaseBlock(network.name(), host, List.of(), true);
    };
  }

  /** Addresses and MACs come from small ranges, so that claims collide. */
  private static EndpointRecord endpoint(String id, Network network, Random random) {
    List<InetAddress> ips =
        random
            .ints(1 + random.nextInt(3), 0, HOSTS + 5)
            .mapToObj(block ->
                block == HOSTS + 4
                    ? InetAddress.ofLiteral("fd00::1")
                    : network.subnet().base().plus(256L * block + 1).toInetAddress())
            .toList();
    return new EndpointRecord(
        id,
        "e",
        network.id(),
        network.vni() + random.nextInt(20) / 19,
        ips,
        new MacAddress(1 + random.nextInt(10)),
        new TreeMap<>(Map.of("app", "a" + random.nextInt(2))),
        random.nextInt(30),
        List.of(),
        List.of(),
        random.nextInt(10) == 0 ? List.of(network.subnet()) : List.of(),
        null);
  }
}
