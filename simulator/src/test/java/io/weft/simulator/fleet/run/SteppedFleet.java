package io.weft.simulator.fleet.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.Member;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.relay.RelayedLinks;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import io.weft.simulator.fleet.RunObserver;
import io.weft.simulator.fleet.checks.InvariantMonitor;
import io.weft.simulator.fleet.faults.Nemesis;
import io.weft.simulator.fleet.model.CpuCost;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.scenario.Scenario;
import io.weft.simulator.scenario.ScenarioResult;
import io.weft.simulator.scenario.Scenarios;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/** Runs a scenario's hosts and faults in steps, so that a test can look at hosts during a fault. */
final class SteppedFleet implements RunObserver {
  private static final long SECOND = 1_000_000_000L;

  /** The pairs of hosts that exchanged control traffic since this was last cleared. */
  final Set<Set<Integer>> contacts = new HashSet<>();

  final Set<String> channels = new HashSet<>();
  private final List<String> events = new ArrayList<>();
  private final Fleet fleet;
  private int networks;

  SteppedFleet(String yaml) {
    this(yaml, 100);
  }

  SteppedFleet(String yaml, long joinIntervalMillis) {
    ScenarioResult parsed = Scenarios.parse("test.yaml", "duration: 600s\n" + yaml);
    assertThat(parsed).isInstanceOf(ScenarioResult.Valid.class);
    Scenario scenario = ((ScenarioResult.Valid) parsed).scenario();
    fleet = new Fleet(scenario, 1, this);
    InvariantMonitor monitor = new InvariantMonitor(fleet);
    fleet.monitor(monitor);
    scenario.faults().forEach(new Nemesis(fleet, monitor)::schedule);
    for (FleetHost host : fleet.hosts()) {
      fleet
          .world()
          .at(
              host.number * joinIntervalMillis * SECOND / 1_000,
              host.number == 1 ? host::found : host::join);
    }
  }

  @Override
  public void event(long atNanos, String kind, int host, String detail) {
    events.add("%s of %s (host %d at %.2f s)".formatted(kind, detail, host, atNanos / 1e9));
  }

  @Override
  public void message(long atNanos, int from, int to, String channel, int bytes) {
    contacts.add(Set.of(from, to));
    channels.add(channel);
  }

  void until(int seconds) {
    untilMillis(seconds * 1_000L);
  }

  void untilMillis(long millis) {
    fleet.world().runUntil(millis * SECOND / 1_000);
    assertThat(fleet.findings().violations()).isEmpty();
  }

  HostCore core(int host) {
    return Objects.requireNonNull(fleet.host(host).core());
  }

  NodeId id(int host) {
    return fleet.host(host).identity();
  }

  long operations(CpuCost kind) {
    return fleet.hosts().stream().mapToLong(host -> host.cpu().count(kind)).sum();
  }

  List<String> events(String prefix) {
    return events.stream().filter(e -> e.startsWith(prefix)).toList();
  }

  /** The relays on the link between two hosts. */
  List<Integer> via(int from, int to) {
    return core(from).controller(RelayedLinks.class).via(fleet.host(to).identity()).stream()
        .flatMap(name -> fleet.hosts().stream().filter(h -> h.spec().name().equals(name)))
        .map(FleetHost::number)
        .toList();
  }

  boolean isDirect(int from, int to) {
    return core(from).links().stream()
        .anyMatch(link -> link.up() && link.id().equals(fleet.host(to).identity()));
  }

  List<Integer> alive(int observer) {
    return numbers(
        core(observer).members().stream().filter(Member::present).map(Member::id).toList());
  }

  List<Integer> voters() {
    return numbers(core(1).registry().wantedVoters());
  }

  private List<Integer> numbers(List<NodeId> ids) {
    return fleet.hosts().stream()
        .filter(h -> ids.contains(h.identity()))
        .map(FleetHost::number)
        .toList();
  }

  /** Makes a request that must succeed. */
  <T> T ask(int host, Function<Reply<T>, HostInput> request) {
    List<T> done = new ArrayList<>();
    List<Refusal> refused = new ArrayList<>();
    fleet.host(host).ask(request.apply(Reply.of(done::add, refused::add)));
    for (int i = 0; i < 600 && done.isEmpty() && refused.isEmpty(); i++) {
      fleet.world().runUntil(fleet.world().nowNanos() + SECOND / 20);
    }
    assertThat(done).as("response on host %d; refusals: %s", host, refused).hasSize(1);
    return done.getFirst();
  }

  /** Commits a registry command from every running host. */
  void everyHostWrites() {
    fleet.running().forEach(host -> createNetwork(host.number));
  }

  void createNetwork(int host) {
    String name = "net" + ++networks;
    this.<CommandResult.Answer>ask(
        host,
        reply ->
            new HostInput.Submit(
                new NetworkCommands.CreateNetwork(
                    name, IpPrefix.parseSubnet("172.20." + networks + ".0/24"), null, 0, 0, 0),
                reply));
  }
}
