package io.weft.simulator.fleet;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.LeaseCommands;
import io.weft.overlay.registry.NetworkCommands;
import io.weft.overlay.registry.RegistryCommand;
import io.weft.overlay.request.Refusal;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.checker.linear.LinearizabilityChecker;
import io.weft.simulator.checker.linear.NetworkNames;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.scenario.Work;
import io.weft.vxlan.ip.IpAddress;
import io.weft.vxlan.ip.IpPrefix;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Users who make, read and remove the same few networks, each through whatever host it finds
 * running. Each call and each answer goes into the run's history, and at the end all answers
 * together must have an explanation: INV-RAFT-1 as users see it.
 */
final class Rivals {
  private static final long NANOS_PER_MILLI = 1_000_000L;

  /** A host that goes down answers nobody; what one that was frozen says later is not heard. */
  private static final long GIVEN_UP_NANOS = 20_000_000_000L;

  private static final String NOT_DONE = "nothing was changed";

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

  /** The users begin, each at a moment of its own. */
  void begin(Work.Contend work) {
    for (int i = 0; i < work.users(); i++) {
      later(work, newUser());
    }
  }

  /** Nobody asks for anything more; what was asked may still be answered. */
  void end() {
    over = true;
  }

  private String newUser() {
    users++;
    return "user-" + users;
  }

  private void later(Work.Contend work, String user) {
    long pause = random.nextLong(2 * work.everyMillis() * NANOS_PER_MILLI) + 1;
    fleet.world().after(pause, () -> ask(work, user));
  }

  private void ask(Work.Contend work, String user) {
    if (over || fleet.world().nowNanos() > work.untilMillis() * NANOS_PER_MILLI) {
      return;
    }
    List<FleetHost> running = fleet.running();
    if (running.isEmpty()) {
      later(work, user);
      return;
    }
    FleetHost host = running.get(random.nextInt(running.size()));
    int number = 1 + random.nextInt(work.networks());
    read(running.get(reads.nextInt(running.size())), Work.Contend.name(number));
    boolean create = random.nextBoolean();
    Asked asked =
        new Asked(
            work,
            user,
            create ? NetworkNames.CREATE : NetworkNames.REMOVE,
            Work.Contend.name(number));
    if (work.ballast() > 0) {
      host.ask(ballast(host, work.ballast()));
    }
    history.invoke(user, asked.f, asked.value(null));
    host.ask(
        new HostInput.Submit(
            create
                ? creation(asked.network, number)
                : new NetworkCommands.RemoveNetwork(asked.network),
            Fleet.reply(asked::done, refusal -> asked.refused(host, refusal))));
    fleet.world().after(GIVEN_UP_NANOS, () -> asked.unknown("no response"));
  }

  /** Somebody looks, as the API does; what is not confirmed is marked stale there, and no read. */
  private void read(FleetHost host, String network) {
    String reader = newUser();
    history.invoke(reader, NetworkNames.READ, keyed(network, null));
    host.ask(
        new HostInput.Confirm(
            Fleet.reply(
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

  /** Refused by the registry, but in its log. */
  private static HostInput ballast(FleetHost host, int blocks) {
    List<IpPrefix> avoid =
        IntStream.range(0, blocks)
            .mapToObj(i -> IpPrefix.subnet(IpAddress.parse("198.18.0.0").plus(i), 32))
            .toList();
    return new HostInput.Submit(
        new LeaseCommands.LeaseBlock(Work.Contend.name(0), host.identity(), avoid, false),
        Fleet.reply(done -> {}, refused -> {}));
  }

  /** One call of one user. */
  private final class Asked {
    private final Work.Contend work;
    private final String user;
    private final String f;
    private final String network;
    private boolean ended;

    Asked(Work.Contend work, String user, String f, String network) {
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
      // What users go by, too: the refusal's own words.
      boolean idle =
          f.equals(NetworkNames.CREATE)
              ? refusal.message().contains("already exists")
              : refusal.kind() == Refusal.Kind.NOT_FOUND;
      if (idle) {
        end(() -> history.ok(user, f, value(null)), user);
        return;
      }
      monitor.refused(host.number, refusal);
      if (refusal.kind() != Refusal.Kind.NO_QUORUM || refusal.message().startsWith(NOT_DONE)) {
        end(() -> history.fail(user, f, refusal.message()), user);
      } else {
        unknown(refusal.message());
      }
    }

    void unknown(String why) {
      if (!ended) {
        // Somebody else goes on: who does not know what came of its call asks nothing more.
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

  /** Whether what all were told has an explanation. */
  void judge() {
    if (users == 0) {
      return;
    }
    Verdict verdict =
        new LinearizabilityChecker(
                new NetworkNames(), "INV-RAFT-1", LinearizabilityChecker.MOST_POSITIONS)
            .check(history.history());
    verdict
        .gaps()
        .forEach(
            gap ->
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
