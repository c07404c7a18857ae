package io.weft.overlay.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.MemberState;
import io.weft.overlay.check.AddressFinding.Kind;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.LeaseState;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.hosts.HostCommands.FenceHost;
import io.weft.overlay.registry.hosts.HostCommands.RegisterHost;
import io.weft.overlay.registry.hosts.HostCommands.ReleaseHost;
import io.weft.overlay.registry.hosts.HostCommands.RevokeHost;
import io.weft.overlay.registry.leases.LeaseCommands.LeaseBlock;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.networks.NetworkCommands.RemoveNetwork;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.testing.Gen;
import io.weft.testing.Inputs;
import io.weft.testing.PropertyTest;
import java.util.List;

/** What holds after any commands, as long as all hosts keep to them. */
class AddressCheckPropertyTest {
  private static final int HOSTS = 5;
  private static final int NEWCOMER = 9;

  /** A command, and the time that passes after it. */
  record Step(RegistryCommand command, long passesMillis) {}

  private static Gen<List<Step>> steps() {
    Gen<Integer> hosts = Gen.ints(1, HOSTS);
    Gen<String> networks = Gen.of("blue", "red");
    Gen<RegistryCommand> leases =
        s ->
            new LeaseBlock(
                networks.next(s), Cluster.host(hosts.next(s)), List.of(), Gen.booleans().next(s));
    Gen<RegistryCommand> others =
        Gen.oneOf(
            hosts.map(h -> new RegisterHost(Cluster.host(h), "host" + h)),
            hosts.map(h -> new ReleaseHost(Cluster.host(h))),
            hosts.map(h -> new FenceHost(Cluster.host(h))),
            Gen.of(new RevokeHost(Cluster.host(HOSTS)), new RemoveNetwork("red")));
    Gen<Long> passes = Gen.oneOf(Gen.longs(0, 100), Gen.longs(0, 2 * Cluster.QUARANTINE_MILLIS));
    Gen<Step> steps =
        s -> new Step(Gen.frequency(leases.weight(3), others.weight(1)).next(s), passes.next(s));
    return steps.lists(0, 40);
  }

  @PropertyTest(tries = 500)
  void where_every_host_keeps_to_its_blocks_only_full_networks_are_found_and_all_of_them(
      Inputs inputs) throws Exception {
    List<Step> steps = inputs.get("steps", steps());
    Cluster cluster = new Cluster(HOSTS);
    cluster.network("blue", "10.32.0.0/28").network("red", "10.33.0.0/28");
    for (Step step : steps) {
      cluster.run(step.command());
      cluster.nowMillis += step.passesMillis();
    }
    int used = fillEveryBlock(cluster);
    AddressReport report = cluster.check();
    for (SubnetUse use : report.subnets()) {
      assertThat(use.leased() + use.quarantined() + use.fenced() + use.free())
          .isEqualTo(use.blocks());
    }
    assertThat(report.subnets().stream().mapToLong(SubnetUse::addresses).sum()).isEqualTo(used);
    assertThat(report.findings()).extracting(AddressFinding::kind).isSubsetOf(Kind.FULL);
    List<String> full = report.findings().stream().map(AddressFinding::network).toList();
    assertThat(full).isEqualTo(refusedToANewcomer(cluster));
  }

  /** Uses every leased address, so that no holder can return a range. */
  private static int fillEveryBlock(Cluster cluster) throws Exception {
    for (int host = 1; host <= HOSTS; host++) {
      cluster.is(host, MemberState.LEFT);
      for (Lease lease : cluster.registry.leases()) {
        if (lease.state() == LeaseState.LEASED && lease.holder().equals(Cluster.host(host))) {
          cluster.is(host, MemberState.ALIVE);
        }
      }
    }
    int used = 0;
    for (Network network : cluster.registry.networks()) {
      used += cluster.fill(network.name());
    }
    return used;
  }

  /** The networks whose next lease the registry itself refuses, as no block is free. */
  private static List<String> refusedToANewcomer(Cluster cluster) throws Exception {
    cluster.registry = RegistryState.restore(cluster.registry.snapshot());
    cluster.run(new RegisterHost(Cluster.host(NEWCOMER), "newcomer"));
    return cluster.registry.networks().stream()
        .map(Network::name)
        .filter(name ->
            cluster.run(new LeaseBlock(name, Cluster.host(NEWCOMER), List.of(), false))
                    instanceof CommandResult.Refused refused
                && refused.code() == RefusalCode.EXHAUSTED)
        .toList();
  }
}
