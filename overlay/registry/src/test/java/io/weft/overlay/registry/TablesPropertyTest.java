package io.weft.overlay.registry;

import static java.util.Comparator.comparing;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.ipam.BlockPool;
import io.weft.overlay.registry.state.LeaseTable;
import io.weft.overlay.registry.state.NetworkTable;
import io.weft.overlay.registry.state.NetworkTable.Retired;
import io.weft.testing.Gen;
import io.weft.testing.Inputs;
import io.weft.testing.PropertyTest;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The tables answer from their indexes what going through all of them would give. */
class TablesPropertyTest {
  private static final IpPrefix SUBNET = Commands.block("10.0.0.0/24");
  private static final int BLOCK_LENGTH = 28;
  private static final int HOSTS = 3;

  private static Gen<List<Lease>> leases() {
    Gen<IpPrefix> blocks =
        Gen.longs(0, 15).map(n -> IpPrefix.around(SUBNET.base().plus(n * 16), BLOCK_LENGTH));
    Gen<Lease> leases =
        s -> {
          String network = Gen.of("net-1", "net-10", "net-2").next(s);
          LeaseState state = Gen.of(LeaseState.values()).next(s);
          long until = Gen.longs(1, 40).next(s);
          return new Lease(
              network,
              "of " + network,
              blocks.next(s),
              Commands.host(Gen.ints(1, HOSTS).next(s)),
              until,
              state,
              state == LeaseState.LEASED ? 0 : until);
        };
    return leases.lists(0, 40);
  }

  @PropertyTest
  void leases(Inputs inputs) {
    List<Lease> puts = inputs.get("puts", leases());
    LeaseTable table = new LeaseTable();
    TreeMap<String, Lease> plain = new TreeMap<>();
    long now = 0;
    for (Lease lease : puts) {
      now++;
      long time = now;
      table.expireQuarantines(time);
      plain.values().removeIf(l -> l.state() != LeaseState.LEASED && l.reusableAtMillis() <= time);
      table.put(lease);
      plain.put(lease.networkId() + lease.block(), lease);
      List<Lease> all =
          plain.values().stream()
              .sorted(Comparator.comparing(Lease::networkId).thenComparing(Lease::block))
              .toList();
      assertThat(List.copyOf(table.all())).isEqualTo(all);
      assertThat(table.size()).isEqualTo(all.size());
      asked(table, all, lease);
    }
  }

  private static void asked(LeaseTable table, List<Lease> all, Lease last) {
    String network = last.networkId();
    List<Lease> near = all.stream().filter(l -> l.networkId().equals(network)).toList();
    for (LeaseState state : LeaseState.values()) {
      assertThat(table.of(network, state))
          .isEqualTo(near.stream().filter(l -> l.state() == state).toList());
      assertThat(table.heldBy(last.holder(), network, state))
          .isEqualTo(
              near.stream()
                  .filter(l -> l.state() == state && l.holder().equals(last.holder()))
                  .toList());
      assertThat(table.heldBy(last.holder(), null, state))
          .isEqualTo(
              all.stream()
                  .filter(l -> l.state() == state && l.holder().equals(last.holder()))
                  .toList());
    }
    IpAddress address = last.block().base().plus(17);
    assertThat(table.at(network, address))
        .isEqualTo(near.stream().filter(l -> l.block().contains(address)).findFirst());
    List<IpPrefix> avoid = List.of(Commands.block("10.0.0.32/30"));
    assertThat(table.lowestFree(network, SUBNET, BLOCK_LENGTH, avoid))
        .isEqualTo(
            BlockPool.lowestFree(
                SUBNET,
                BLOCK_LENGTH,
                b -> near.stream().anyMatch(l -> l.block().equals(b)) || avoid.get(0).overlaps(b)));
  }

  /** Which of a few networks is made, or removed if it is there. */
  @PropertyTest
  void networks(Inputs inputs) {
    List<Integer> turns = inputs.get("turns", Gen.ints(0, 9).lists(0, 255));
    NetworkTable table = new NetworkTable();
    TreeMap<String, Network> there = new TreeMap<>();
    TreeMap<String, Retired> gone = new TreeMap<>();
    long now = 0;
    for (int turn : turns) {
      now++;
      long time = now;
      table.expireQuarantines(time);
      gone.values().removeIf(r -> r.reusableAtMillis() <= time);
      Network known = there.remove("n" + turn);
      if (known != null) {
        table.retire(known, time + 5);
        gone.put(known.id(), new Retired(known, time + 5));
      } else {
        int vni = plainFreeVni(there, gone);
        assertThat(table.freeVni(RegistryLimits.FIRST_AUTOMATIC_VNI)).isEqualTo(vni);
        Network made = network(turn, "net-" + time, vni);
        table.add(made);
        there.put(made.name(), made);
      }
      assertThat(List.copyOf(table.all())).isEqualTo(List.copyOf(there.values()));
      assertThat(List.copyOf(table.retired())).isEqualTo(List.copyOf(gone.values()));
      assertThat(table.size()).isEqualTo(there.size());
      asked(table, there, gone, turn);
    }
  }

  private static void asked(
      NetworkTable table, Map<String, Network> there, Map<String, Retired> gone, int turn) {
    IpPrefix subnet = network(turn, "", 1).subnet();
    assertThat(table.overlaps(subnet))
        .isEqualTo(there.values().stream().anyMatch(n -> n.subnet().overlaps(subnet)));
    for (int length : List.of(0, 13, 15, 16, 24, 32)) {
      for (IpPrefix block :
          List.of(IpPrefix.around(subnet.base(), length), IpPrefix.around(subnet.last(), length))) {
        assertThat(table.subnets().overlapping(block).sorted(comparing(Network::name)).toList())
            .isEqualTo(there.values().stream().filter(n -> n.overlaps(block)).toList());
      }
    }
    assertThat(table.overlapsRetired(subnet))
        .isEqualTo(gone.values().stream().anyMatch(r -> r.network().subnet().overlaps(subnet)));
    for (Network network : there.values()) {
      assertThat(table.named(network.name())).isEqualTo(network);
      assertThat(table.withId(network.id())).isEqualTo(network);
      assertThat(table.withVni(network.vni())).isEqualTo(network);
    }
    for (Retired retired : gone.values()) {
      assertThat(table.withId(retired.network().id())).isNull();
      assertThat(table.withVni(retired.network().vni())).isNull();
      assertThat(table.retiredWithVni(retired.network().vni())).isEqualTo(retired);
    }
  }

  private static int plainFreeVni(Map<String, Network> there, Map<String, Retired> gone) {
    int vni = RegistryLimits.FIRST_AUTOMATIC_VNI;
    while (true) {
      int candidate = vni;
      if (there.values().stream().noneMatch(n -> n.vni() == candidate)
          && gone.values().stream().noneMatch(r -> r.network().vni() == candidate)) {
        return vni;
      }
      vni++;
    }
  }

  private static Network network(int number, String id, int vni) {
    Optional<IpPrefix> subnet6 =
        number % 2 == 0
            ? Optional.of(Commands.block("fd00:" + number + "::/64"))
            : Optional.empty();
    return new Network(
        "n" + number,
        id,
        vni,
        Commands.block("10." + number + ".0.0/16"),
        subnet6.orElse(null),
        1500,
        24,
        80,
        null);
  }
}
