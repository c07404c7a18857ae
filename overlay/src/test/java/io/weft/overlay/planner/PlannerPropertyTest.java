package io.weft.overlay.planner;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.MemberState;
import io.weft.testing.Gen;
import io.weft.testing.Inputs;
import io.weft.testing.PropertyTest;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.desired.RemoteEndpoint;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;

/** What holds for any members with any claims. */
class PlannerPropertyTest {
  private static final int HOSTS = 5;

  /** Host {@code host} (1 is this one) claims an address of network {@code network}. */
  record Claim(int host, String network, int block, int last, MemberState state, long fence) {}

  private static Gen<List<Claim>> claims() {
    Gen<Claim> claims =
        s ->
            new Claim(
                Gen.ints(1, HOSTS).next(s),
                Gen.of("a", "b").next(s),
                Gen.ints(0, HOSTS + 2).next(s),
                Gen.ints(1, 3).next(s),
                Gen.of(MemberState.values()).next(s),
                Gen.longs(0, 3).next(s));
    return claims.lists(0, 25);
  }

  private static World world(List<Claim> claims) {
    World world = new World(HOSTS);
    for (Claim c : claims) {
      String ip = "10.%d.%d.%d".formatted(c.network().equals("a") ? 32 : 33, c.block(), c.last());
      if (c.host() == World.SELF) {
        world.local(c.network(), ip);
      } else {
        World.Peer peer = world.peer(c.host()).endpoint(c.network(), ip);
        peer.state = c.state();
        peer.fence = c.fence();
      }
    }
    return world;
  }

  @PropertyTest(tries = 400)
  void the_order_of_the_inputs_makes_no_difference(Inputs inputs) {
    List<Claim> claims = inputs.get("claims", claims());
    long seed = inputs.get("seed", Gen.seeds());
    World world = world(claims);
    PlannerInput input = world.input();
    List<PlannedPeer> peers = new ArrayList<>(input.peers());
    Collections.shuffle(peers, new Random(seed));

    PlannerInput shuffled =
        new PlannerInput(
            input.self(),
            input.localVtep(),
            input.driver(),
            input.innerMtu(),
            input.registry(),
            peers);
    assertThat(new Planner(shuffled).plan(world.endpoints(), world.namespaces()))
        .isEqualTo(new Planner(input).plan(world.endpoints(), world.namespaces()));
  }

  @PropertyTest(tries = 400)
  void an_address_and_a_mac_lead_to_one_place_and_only_to_members_that_are_present_INV_NET_2(
      Inputs inputs) {
    List<Claim> claims = inputs.get("claims", claims());
    World world = world(claims);
    TreeSet<String> present = new TreeSet<>();
    world
        .peers
        .values()
        .forEach(p -> {
          if (p.state == MemberState.ALIVE || p.state == MemberState.SUSPECT) {
            present.add(p.vtep.getHostAddress());
          }
        });
    for (DesiredNetwork network : world.plan().desired().networks()) {
      List<InetAddress> ips = network.remotes().stream().flatMap(r -> r.ips().stream()).toList();
      assertThat(ips).doesNotHaveDuplicates();
      assertThat(network.remotes()).extracting(RemoteEndpoint::mac).doesNotHaveDuplicates();
      assertThat(network.remotes())
          .allSatisfy(r -> assertThat(present).contains(r.vtep().getHostAddress()));
      assertThat(
              new TreeSet<>(network.floodTo().stream().map(InetAddress::getHostAddress).toList()))
          .isEqualTo(
              new TreeSet<>(
                  network.remotes().stream().map(r -> r.vtep().getHostAddress()).toList()));
    }
  }

  @PropertyTest(tries = 400)
  void no_address_of_a_leased_block_leads_to_any_but_its_holder_INV_IPAM_1(Inputs inputs) {
    List<Claim> claims = inputs.get("claims", claims());
    World world = world(claims);
    for (DesiredNetwork network : world.plan().desired().networks()) {
      for (RemoteEndpoint remote : network.remotes()) {
        for (InetAddress ip : remote.ips()) {
          int block = ip.getAddress()[2];
          if (block < HOSTS) {
            assertThat(remote.vtep()).isEqualTo(World.vtep(block + 1));
          }
        }
      }
    }
  }
}
