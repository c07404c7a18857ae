package io.weft.simulator.fleet.run;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.leases.LeaseCommands;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.checker.linear.LinearizabilityChecker;
import io.weft.simulator.checker.linear.NetworkNames;
import io.weft.simulator.fleet.checks.ClientWrites;
import io.weft.simulator.fleet.checks.InvariantMonitor;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.scenario.Work;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * Clients that concurrently create, read and remove a few networks through random hosts. Their
 * history must be linearizable: INV-RAFT-1 as users see it.
 */
final class Rivals {
  private static final long NANOS_PER_MILLI = 1_000_000L;

  /** A crashed host never responds, and a paused host's late response is ignored. */
  private static final long TIMEOUT_NANOS = 20_000_000_000L;

  private final Fleet fleet;
  private final InvariantMonitor monitor;
  private final HistoryRecorder history;
  private final RandomGenerator random;
  private final RandomGenerator reads;
  private int users;
  private boolean over;

  Rivals(Fleet fleet, InvariantMonitor monitor) {
    this.fleet = fleet;
    this.monitor = monitor;
    this.history = fleet.history();
    this.random = fleet.world().random().stream("rivals", 0);
    this.reads = fleet.world().random().stream("readers", 0);
  }

  /** Starts the clients at random offsets. */
  void begin(Work.Contend work) {
    for (int i = 0; i < work.users(); i++) {
      later(work, newUser());
    }
  }

  /** Stops new requests; pending ones may still complete. */
  void end() {
    over = true;
  }

  private String newUser() {
    users++;
    return "user-" + users;
  }

  private void later(Work.Contend work, String user) {
    long pause = random.nextLong(2 * work.everyMillis() * NANOS_PER_MILLI) + 1;
    fleet.world().after(pause, () -> invoke(work, user));
  }

  private void invoke(Work.Contend work, String user) {
    if (over || fleet.world().nowNanos() > work.untilMillis() * NANOS_PER_MILLI) {
      return;
    }
    List<FleetHost> running = fleet.admins();
    if (running.isEmpty()) {
      later(work, user);
      return;
    }
    FleetHost host = running.get(random.nextInt(running.size()));
    int number = 1 + random.nextInt(work.networks());
    read(running.get(reads.nextInt(running.size())), Work.Contend.name(number));
    boolean create = random.nextBoolean();
    Call call =
        new Call(
            work,
            user,
            create ? NetworkNames.CREATE : NetworkNames.REMOVE,
            Work.Contend.name(number));
    if (work.ballast() > 0) {
      host.ask(ballast(host, work.ballast()));
    }
    history.invoke(user, call.f, call.value(null));
    host.ask(
        new HostInput.Submit(
            create
                ? creation(call.network, number)
                : new NetworkCommands.RemoveNetwork(call.network),
            Reply.of(call::done, refusal -> call.refused(host, refusal))));
    fleet.world().after(TIMEOUT_NANOS, () -> call.timedOut(host));
  }

  /** Reads as the API does. An unconfirmed read is marked stale there, so it counts as failed. */
  private void read(FleetHost host, String network) {
    String reader = newUser();
    history.invoke(reader, NetworkNames.READ, keyed(network, null));
    host.ask(
        new HostInput.Confirm(
            Reply.of(
                index -> {
                  var found = Objects.requireNonNull(host.core()).registry().network(network);
                  history.ok(
                      reader,
                      NetworkNames.READ,
                      keyed(network, found.map(n -> n.id()).orElse(null)));
                },
                refusal -> history.fail(reader, NetworkNames.READ, refusal.message()))));
  }

  private static JsonNode keyed(String network, @Nullable String what) {
    return JsonNodeFactory.instance.arrayNode().add(network).add(what);
  }

  private static RegistryCommand creation(String name, int number) {
    IpPrefix subnet = IpPrefix.parseSubnet(Work.Contend.subnet(number));
    return new NetworkCommands.CreateNetwork(name, subnet, null, 0, 0, 0);
  }

  /** A command that the registry rejects, but which enlarges its log. */
  private static HostInput ballast(FleetHost host, int blocks) {
    List<IpPrefix> avoid =
        IntStream.range(0, blocks)
            .mapToObj(i -> IpPrefix.subnet(IpAddress.parse("198.18.0.0").plus(i), 32))
            .toList();
    return new HostInput.Submit(
        new LeaseCommands.LeaseBlock(Work.Contend.name(0), host.identity(), avoid, false),
        Reply.of(done -> {}, refused -> {}));
  }

  private final class Call {
    private final Work.Contend work;
    private final String user;
    private final String f;
    private final String network;
    private boolean ended;

    Call(Work.Contend work, String user, String f, String network) {
      this.work = work;
      this.user = user;
      this.f = f;
      this.network = network;
    }

    private JsonNode value(@Nullable String what) {
      return keyed(network, what);
    }

    void done(CommandResult.Answer answer) {
      if (answer instanceof CommandResult.NetworkAnswer(var made)) {
        end(() -> history.ok(user, f, value(made.id())), user);
      } else {
        throw new IllegalStateException(f + " was answered by " + answer);
      }
    }

    void refused(FleetHost host, Refusal refusal) {
      // Classify by the message, as users do.
      boolean idle =
          f.equals(NetworkNames.CREATE)
              ? refusal.message().contains("already exists")
              : refusal.kind() == Refusal.Kind.NOT_FOUND;
      if (idle) {
        end(() -> history.ok(user, f, value(null)), user);
        return;
      }
      monitor.refused(host.number, refusal);
      if (!ClientWrites.isIndeterminate(refusal)) {
        end(() -> history.fail(user, f, refusal.message()), user);
      } else {
        unknown(refusal.message());
      }
    }

    void timedOut(FleetHost host) {
      if (!ended) {
        monitor.writeFailed(host);
        unknown("no response");
      }
    }

    void unknown(String why) {
      if (!ended) {
        // After an indeterminate result, continue as a new client.
        end(() -> history.info(user, f, why), newUser());
      }
    }

    private void end(Runnable record, String next) {
      if (!ended) {
        ended = true;
        record.run();
        later(work, next);
      }
    }
  }

  /** Checks linearizability. */
  void check() {
    if (users == 0) {
      return;
    }
    Verdict verdict =
        new LinearizabilityChecker(
                new NetworkNames(), "INV-RAFT-1", LinearizabilityChecker.MOST_POSITIONS)
            .check(history.history());
    verdict
        .gaps()
        .forEach(gap ->
            fleet
                .findings()
                .violated(
                    "INV-RAFT-1",
                    null,
                    "could not be checked: " + gap + "; use fewer users or more networks"));
    verdict
        .violations()
        .forEach(v -> fleet.findings().violated(v.timeNanos(), v.invariant(), null, v.detail()));
    if (verdict.outcome() == Verdict.Outcome.VALID) {
      fleet.findings().mark("answers-in-order");
    }
  }
}
