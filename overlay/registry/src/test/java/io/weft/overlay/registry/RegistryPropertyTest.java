package io.weft.overlay.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.format.ServiceOptions;
import io.weft.overlay.registry.cluster.ClusterCommands.RaiseFeatureLevel;
import io.weft.overlay.registry.hosts.HostCommands.FenceHost;
import io.weft.overlay.registry.hosts.HostCommands.RegisterHost;
import io.weft.overlay.registry.hosts.HostCommands.ReleaseHost;
import io.weft.overlay.registry.hosts.HostCommands.RevokeHost;
import io.weft.overlay.registry.hosts.TokenCommands.CreateToken;
import io.weft.overlay.registry.hosts.TokenCommands.UseToken;
import io.weft.overlay.registry.keys.CaCommands.StoreWrappedCaKey;
import io.weft.overlay.registry.keys.KeyCommands.BeginTunnelEpoch;
import io.weft.overlay.registry.keys.KeyCommands.InstallGossipKey;
import io.weft.overlay.registry.keys.KeyCommands.RemoveGossipKey;
import io.weft.overlay.registry.keys.KeyCommands.UseGossipKey;
import io.weft.overlay.registry.leases.LeaseCommands.LeaseAddress;
import io.weft.overlay.registry.leases.LeaseCommands.LeaseBlock;
import io.weft.overlay.registry.leases.LeaseCommands.LeaseBlockAt;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.networks.NetworkCommands.RemoveNetwork;
import io.weft.overlay.registry.services.ServiceCommands.CreateService;
import io.weft.overlay.registry.services.ServiceCommands.RemoveService;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.voters.VoterCommands.SetVoterPolicy;
import io.weft.overlay.registry.voters.VoterCommands.SetWantedVoters;
import io.weft.testing.Gen;
import io.weft.testing.Inputs;
import io.weft.testing.PropertyTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** What holds after any sequence of commands. */
class RegistryPropertyTest {
  private static final int HOSTS = 6;
  private static final IpAddress RESERVED = IpAddress.parse("10.99.64.0");
  private static final CreateNetwork RANGED =
      new CreateNetwork("r", Commands.block("10.98.0.0/16"), Commands.block("fd00:8::/64"), 0, 0, 0)
          .withRanges(
              new AddressRanges(
                  Commands.block("10.98.8.0/29"),
                  Commands.block("fd00:8::800/125"),
                  List.of(
                      new AddressRanges.Auxiliary("a", IpAddress.parse("10.98.8.7")),
                      new AddressRanges.Auxiliary("a", IpAddress.parse("fd00:8::801")))));
  private static final ServiceSpec BALANCED =
      ServiceOptions.parse(
          new LabelSelector(new TreeMap<>(Map.of("app", "web"))), Map.of("ports", "80"));

  /** A command, the time that passes before it, and the key that it may share with another. */
  record Step(RegistryCommand command, long passesMillis, int key) {}

  private static Gen<List<Step>> steps() {
    Gen<Integer> hosts = Gen.ints(1, HOSTS);
    Gen<String> networks = Gen.of("a", "b", "c");
    Gen<Boolean> flags = Gen.booleans();
    Gen<RegistryCommand> leases =
        s ->
            new LeaseBlock(
                networks.next(s), Commands.host(hosts.next(s)), List.of(), flags.next(s));
    Gen<RegistryCommand> creates =
        networks.map(n ->
            new CreateNetwork(
                n, null, n.equals("c") ? Commands.block("fd00:9::/64") : null, 0, 0, 18));
    Gen<RegistryCommand> reserving =
        Gen.of(
            new CreateNetwork("b", Commands.block("10.99.0.0/16"), null, 0, 0, 18)
                .reserving(Commands.block("10.99.64.0/30")));
    Gen<RegistryCommand> addresses =
        s ->
            new LeaseAddress(
                "b", Commands.host(hosts.next(s)), RESERVED.plus(Gen.ints(0, 4).next(s)));
    Gen<RegistryCommand> ranged = ranged(hosts);
    Gen<RegistryCommand> departures =
        Gen.oneOf(
            hosts.map(h -> new RegisterHost(Commands.host(h), "h" + h)),
            hosts.map(h -> new ReleaseHost(Commands.host(h))),
            hosts.map(h -> new FenceHost(Commands.host(h))));
    Gen<RegistryCommand> others =
        Gen.oneOf(
            networks.map(RemoveNetwork::new),
            networks.map(n -> new CreateService(n, "b", null)),
            networks.map(RemoveService::new),
            hosts.map(h -> new UseToken("t", Commands.HASH, Commands.host(h), "h" + h)),
            hosts.map(h -> new SetWantedVoters(List.of(Commands.host(h)))),
            hosts.map(
                h -> new SetVoterPolicy(new VoterPolicy(0, 60_000, List.of(Commands.host(h))))),
            hosts.map(h -> new StoreWrappedCaKey(Commands.host(h), Commands.HASH, 0)),
            Gen.of(new CreateToken("t", Commands.HASH, 1L << 40, 3)),
            Gen.of(new RevokeHost(Commands.host(HOSTS))),
            keys());
    Gen<RegistryCommand> commands =
        Gen.frequency(
            leases.weight(8),
            departures.weight(6),
            creates.weight(1),
            reserving.weight(1),
            addresses.weight(3),
            ranged.weight(8),
            others.weight(2));
    // Mostly little, and now and then just short of a quarantine, or just over one.
    long quarantine = Commands.QUARANTINE_MILLIS;
    Gen<Long> passes =
        Gen.frequency(
            Gen.longs(0, 100).weight(8),
            Gen.longs(quarantine - 1_000, quarantine - 1).weight(2),
            Gen.longs(quarantine, quarantine + 1_000).weight(1),
            Gen.longs(-2_000, 0).weight(1));
    Gen<Step> steps = s -> new Step(commands.next(s), passes.next(s), Gen.ints(1, 2_000).next(s));
    return steps.lists(0, 60);
  }

  /** Commands for a dual-stack network with small IP ranges in the middle of its subnets. */
  private static Gen<RegistryCommand> ranged(Gen<Integer> hosts) {
    Gen<IpPrefix> subnets = Gen.of(RANGED.subnet(), RANGED.subnet6());
    // From just below a range to just above it.
    Gen<IpAddress> near =
        s -> RANGED.ranges().within(subnets.next(s)).base().plus(Gen.ints(-2, 9).next(s));
    return Gen.oneOf(
        Gen.of(RANGED),
        s ->
            new LeaseBlock(
                "r",
                Commands.host(hosts.next(s)),
                List.of(),
                Gen.booleans().next(s),
                subnets.next(s)),
        s -> new LeaseBlock("r", Commands.host(hosts.next(s)), List.of(), true),
        s -> new LeaseAddress("r", Commands.host(hosts.next(s)), near.next(s)),
        s -> new LeaseBlockAt("r", Commands.host(hosts.next(s)), near.next(s)),
        hosts.map(h -> new CreateService("s" + h, "r", null, BALANCED)));
  }

  @PropertyTest(tries = 300)
  void blocks_and_services_stay_in_the_ip_range_and_skip_auxiliary_addresses(Inputs inputs) {
    List<Step> steps = inputs.get("steps", steps());
    Commands commands = started();
    assertThat(commands.refused(RANGED).message()).contains("requires feature level 6");
    raise(commands);
    String id = commands.network(RANGED).id();
    AddressRanges ranges = RANGED.ranges();
    for (Step step : steps) {
      run(commands, step);
      List<IpPrefix> dynamic = new ArrayList<>();
      commands.state.services().stream()
          .filter(service -> service.network().equals("r"))
          .forEach(s -> s.addresses().forEach(ip -> dynamic.add(new IpPrefix(ip, ip.bits()))));
      for (Lease lease : commands.state.leases()) {
        if (lease.networkId().equals(id)) {
          assertThat(dynamic).noneMatch(lease.block()::overlaps);
          if (lease.block().length() < lease.block().ip().bits()) {
            dynamic.add(lease.block());
          }
        }
      }
      assertThat(dynamic)
          .allMatch(block -> ranges.within(block).contains(block))
          .noneMatch(
              block -> ranges.auxiliary().stream().anyMatch(a -> block.contains(a.address())));
    }
  }

  private static void raise(Commands commands) {
    commands.done(RaiseFeatureLevel.to(FeatureLevel.SUPPORTED, commands.state));
  }

  /** Commands of rotations, in any order and for any epoch near the present one. */
  private static Gen<RegistryCommand> keys() {
    Gen<Integer> epochs = Gen.ints(1, 6);
    Gen<Integer> prints = Gen.ints(1, 3);
    return Gen.oneOf(
        s -> new InstallGossipKey(epochs.next(s), Commands.fingerprint(prints.next(s))),
        epochs.map(UseGossipKey::new),
        epochs.map(RemoveGossipKey::new),
        Gen.of(new BeginTunnelEpoch()));
  }

  private static Gen<List<RegistryCommand>> rotations() {
    return keys().lists(0, 60);
  }

  @PropertyTest(tries = 500)
  void the_key_that_seals_is_accepted_epochs_only_rise_and_none_is_given_twice_INV_SEC_3(
      Inputs inputs) throws Exception {
    List<RegistryCommand> rotations = inputs.get("rotations", rotations());
    Commands commands = started();
    TreeMap<Integer, Blob> everGiven = new TreeMap<>();
    for (RegistryCommand command : rotations) {
      GossipEpochs before = commands.state.gossipEpochs();
      CommandResult result = commands.run(command);
      GossipEpochs after = commands.state.gossipEpochs();
      assertThat(after.accepted()).containsKey(after.used()).hasSizeLessThanOrEqualTo(2);
      assertThat(after.used()).isGreaterThanOrEqualTo(before.used());
      assertThat(after.newest()).isBetween(before.newest(), before.newest() + 1);
      assertThat(after.revision())
          .isEqualTo(after.equals(before) ? before.revision() : commands.index);
      if (result instanceof CommandResult.Refused) {
        assertThat(after).isEqualTo(before);
      }
      if (after.used() != before.used()) {
        assertThat(before.accepted()).as("installed first").containsKey(after.used());
      }
      after
          .accepted()
          .forEach((epoch, print) ->
              assertThat(everGiven.merge(epoch, print, (old, now) -> old)).isEqualTo(print));
      commands.state = RegistryState.restore(commands.state.snapshot());
      assertThat(commands.state.gossipEpochs()).isEqualTo(after);
    }
  }

  /** What somebody has who knows the registry by its changes alone. */
  private static void take(SortedMap<String, Object> copy, RegistryChange change) {
    switch (change) {
      case RegistryChange.NetworkIs c -> copy.put("network " + c.key(), c.network());
      case RegistryChange.NetworkGone c ->
          assertThat(copy.remove("network " + c.key())).isNotNull();
      case RegistryChange.LeaseIs c -> copy.put("lease " + c.key(), c.lease());
      case RegistryChange.LeaseGone c -> assertThat(copy.remove("lease " + c.key())).isNotNull();
      case RegistryChange.PolicyIs c -> copy.put("policy " + c.key(), c.policy());
      case RegistryChange.PolicyGone c -> assertThat(copy.remove("policy " + c.key())).isNotNull();
      case RegistryChange.ServiceIs c -> copy.put("service " + c.key(), c.service());
      case RegistryChange.ServiceGone c ->
          assertThat(copy.remove("service " + c.key())).isNotNull();
      case RegistryChange.DnsIs c -> copy.put("dns " + c.key(), c.records());
      case RegistryChange.DnsGone c -> assertThat(copy.remove("dns " + c.key())).isNotNull();
      case RegistryChange.IdentityIs c -> copy.put("identity " + c.key(), c.identity());
      case RegistryChange.IdentityGone c ->
          assertThat(copy.remove("identity " + c.key())).isNotNull();
      case RegistryChange.HostGone c -> copy.remove("host " + c.key());
      case RegistryChange.HostIs c -> copy.put("host " + c.key(), c.host());
    }
  }

  @PropertyTest(tries = 500)
  void whoTakesEachChangeHasWhatTheRegistryHas(Inputs inputs) {
    List<Step> steps = inputs.get("steps", steps());
    Commands commands = started();
    TreeMap<String, Object> copy = new TreeMap<>();
    RegistryChange.all(commands.state).forEach(change -> take(copy, change));
    for (Step step : steps) {
      run(commands, step);
      commands.state.changes().forEach(change -> take(copy, change));
      TreeMap<String, Object> whole = new TreeMap<>();
      RegistryChange.all(commands.state).forEach(change -> take(whole, change));
      assertThat(copy).as("after " + step).isEqualTo(whole);
    }
  }

  private static Commands started() {
    Commands commands = Commands.cluster(HOSTS - 1);
    commands.done(CreateNetwork.named("a"));
    return commands;
  }

  private static void run(Commands commands, Step step) {
    commands.index++;
    commands.timeMillis += step.passesMillis();
    commands.apply(RegistryCodec.encode(Commands.key(1_000L + step.key()), step.command()));
  }

  @PropertyTest(tries = 300)
  void a_snapshot_taken_anywhere_continues_as_the_original_would(Inputs inputs) throws Exception {
    List<Step> steps = inputs.get("steps", steps());
    int cut = inputs.get("cut", cuts());
    Commands original = started();
    Commands restored = started();
    if (inputs.get("newest level", Gen.booleans())) {
      raise(original);
      raise(restored);
    }
    for (int i = 0; i < steps.size(); i++) {
      if (i == Math.min(cut, steps.size() - 1)) {
        restored.state = RegistryState.restore(restored.state.snapshot());
      }
      run(original, steps.get(i));
      run(restored, steps.get(i));
    }
    assertThat(restored.state.snapshot()).isEqualTo(original.state.snapshot());
    assertThat(restored.state.stateHash()).isEqualTo(original.state.stateHash());
    assertThat(restored.state.leases()).isEqualTo(original.state.leases());
  }

  private static Gen<Integer> cuts() {
    return Gen.ints(0, 59);
  }

  @PropertyTest(tries = 300)
  void no_block_has_two_live_holders_and_blocks_are_disjoint_INV_IPAM_1(Inputs inputs) {
    List<Step> steps = inputs.get("steps", steps());
    Commands commands = started();
    for (Step step : steps) {
      run(commands, step);
      List<Lease> leases = commands.state.leases();
      for (int i = 0; i < leases.size(); i++) {
        for (int j = i + 1; j < leases.size(); j++) {
          Lease a = leases.get(i);
          Lease b = leases.get(j);
          assertThat(a.networkId().equals(b.networkId()) && a.block().overlaps(b.block()))
              .as("%s and %s", a, b)
              .isFalse();
        }
      }
    }
  }

  /** What was last known of a block in use, and until when it may not change hands. */
  private record Past(Lease lease, long notBeforeMillis) {}

  @PropertyTest(tries = 300)
  void no_block_changes_hands_before_its_quarantine_is_over_INV_IPAM_2(Inputs inputs) {
    List<Step> steps = inputs.get("steps", steps());
    Commands commands = started();
    SortedMap<String, Past> past = new TreeMap<>();
    for (Step step : steps) {
      run(commands, step);
      long now = commands.state.timeMillis();
      List<String> inUse = new ArrayList<>();
      for (Lease lease : commands.state.leases()) {
        if (lease.state() != LeaseState.LEASED) {
          continue;
        }
        String block = lease.networkId() + " " + lease.block();
        inUse.add(block);
        Past before = past.put(block, new Past(lease, Long.MAX_VALUE));
        if (before != null && before.lease().fence() != lease.fence()) {
          assertThat(lease.fence()).isGreaterThan(before.lease().fence());
          if (!before.lease().holder().equals(lease.holder())) {
            assertThat(now)
                .as("%s after %s", lease, before)
                .isGreaterThanOrEqualTo(before.notBeforeMillis());
          }
        }
      }
      past.replaceAll((block, p) ->
          !inUse.contains(block) && p.notBeforeMillis() == Long.MAX_VALUE
              ? new Past(p.lease(), now + Commands.QUARANTINE_MILLIS)
              : p);
    }
  }

  @PropertyTest(tries = 300)
  void networks_never_share_a_vni_or_an_id_or_overlap(Inputs inputs) {
    List<Step> steps = inputs.get("steps", steps());
    Commands commands = started();
    for (Step step : steps) {
      run(commands, step);
      List<Network> networks = commands.state.networks();
      assertThat(networks).extracting(Network::vni).doesNotHaveDuplicates();
      assertThat(networks).extracting(Network::id).doesNotHaveDuplicates();
      for (Network a : networks) {
        for (Network b : networks) {
          assertThat(!a.id().equals(b.id()) && a.subnet().overlaps(b.subnet())).isFalse();
        }
      }
    }
  }

  @PropertyTest(tries = 300)
  void commands_survive_their_way_as_bytes(Inputs inputs) throws Exception {
    List<Step> steps = inputs.get("steps", steps());
    for (Step step : steps) {
      byte[] bytes = RegistryCodec.encode(Commands.key(step.key()), step.command());
      assertThat(RegistryCodec.decode(bytes).command()).isEqualTo(step.command());
    }
  }

  @PropertyTest(tries = 2_000)
  void bytes_of_any_kind_are_answered_and_change_nothing_but_the_clock(Inputs inputs) {
    byte[] bytes = inputs.get("bytes", Gen.bytes(0, 255));
    Commands commands = started();
    List<Network> networks = commands.state.networks();
    commands.index++;
    assertThat(commands.apply(bytes)).isInstanceOf(CommandResult.Refused.class);
    assertThat(commands.state.networks()).isEqualTo(networks);
  }
}
