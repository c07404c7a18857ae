package io.weft.chaos.sim.demo;

import static java.util.stream.Collectors.joining;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.DemoSimulation;
import io.weft.simulator.fleet.run.Rehearsal;
import io.weft.simulator.scenario.Effect;
import io.weft.simulator.scenario.FaultSpec;
import java.net.InetAddress;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The demo's steps. Each lets virtual time pass until the cluster shows what the step reports. */
final class SimulatedTour {
  static final String NETWORK = "demo";

  private static final long POLL_MILLIS = 50;
  private static final long TIMEOUT_MILLIS = 120_000;

  private final Rehearsal cluster;
  private final List<Integer> hosts;
  private final DemoSimulation.Listener listener;

  SimulatedTour(Rehearsal cluster, int hosts, DemoSimulation.Listener listener) {
    this.cluster = cluster;
    this.hosts = IntStream.rangeClosed(1, hosts).boxed().toList();
    this.listener = listener;
  }

  boolean run() {
    return step("hosts", () -> "created " + hosts.size() + " simulated hosts")
        && step(
            "init",
            () -> await("host 1 is the first node of a new cluster", () -> cluster.leader() == 1))
        && step(
            "join",
            () -> await("all hosts have joined by token", () -> cluster.running().equals(hosts)))
        && step("alive", this::awaitAlive)
        && step(
            "network",
            () ->
                await(
                    "network " + NETWORK + " is in the registry",
                    () -> cluster.hasNetwork(NETWORK)))
        && step("attach", this::awaitEndpoints)
        && step("ping", this::pingAll)
        && step("fetch", this::reachByName)
        && step(
            "tunnels",
            () ->
                awaitPairs(
                    "every pair has an ESP tunnel in the model kernels", cluster::tunnelWorks))
        && step("partition", this::cutOffLast)
        && step("heal", this::heal)
        && step("back", this::awaitAlive)
        && step("ping-again", this::pingAll);
  }

  private boolean step(String name, Supplier<String> work) {
    long start = cluster.nowMillis();
    boolean ok = true;
    String detail;
    try {
      detail = work.get();
    } catch (ApiException e) {
      ok = false;
      detail = e.line();
    }
    listener.step(name, ok, cluster.nowMillis() - start, detail);
    return ok;
  }

  private String awaitAlive() {
    return awaitPairs(
        "every host sees every other alive", (a, b) -> cluster.memberState(a, b).equals("alive"));
  }

  private String awaitEndpoints() {
    await("every host has an endpoint", () -> hosts.stream().allMatch(cluster::hasEndpoint));
    return hosts.stream()
        .map(host -> cluster.endpointAddress(host).getHostAddress())
        .collect(joining(", "));
  }

  private String pingAll() {
    int paths = hosts.size() * (hosts.size() - 1);
    return awaitPairs("all " + paths + " paths carry simulated full-size frames", this::reaches);
  }

  private String reachByName() {
    String name = cluster.endpointName(2) + "." + NETWORK;
    InetAddress address = cluster.endpointAddress(2);
    return await(
        "host 1 resolves %s and reaches %s (HTTP is not simulated)"
            .formatted(name, address.getHostAddress()),
        () -> cluster.resolves(1, name, address) && reaches(1, 2));
  }

  private String cutOffLast() {
    int last = hosts.getLast();
    cluster.schedule(new FaultSpec(cluster.nowMillis(), 0, List.of(last), new Effect.Isolate()));
    String seen =
        awaitPairs(
            "host " + last + " is isolated, and failed on both sides",
            (a, b) -> {
              if (a == last || b == last) {
                return cluster.memberState(a, b).equals("failed") && !reaches(a, b);
              }
              if (a == 1 && b == 2 && !reaches(a, b)) {
                throw failure("hosts 1 and 2 lost traffic during the partition");
              }
              return true;
            });
    return last > 2 ? seen + "; hosts 1 and 2 stayed connected" : seen;
  }

  private String heal() {
    cluster.heal();
    return "partition removed";
  }

  private boolean reaches(int from, int to) {
    return cluster.exchange(from, to, NETWORK).isPresent();
  }

  /** Tests every pair each time, because a frame is what opens an on-demand tunnel. */
  private String awaitPairs(String claim, BiPredicate<Integer, Integer> holds) {
    return await(
        claim,
        () -> {
          boolean all = true;
          for (int a : hosts) {
            for (int b : hosts) {
              all &= a == b || holds.test(a, b);
            }
          }
          return all;
        });
  }

  private String await(String claim, BooleanSupplier holds) {
    long deadline = cluster.nowMillis() + TIMEOUT_MILLIS;
    while (!holds.getAsBoolean()) {
      if (cluster.nowMillis() > deadline) {
        throw failure("timed out waiting until " + claim);
      }
      var violation = cluster.advance(POLL_MILLIS).orElse(null);
      if (violation != null) {
        throw failure(violation.invariant() + " is violated: " + violation.detail());
      }
    }
    return claim;
  }

  private static ApiException failure(String detail) {
    return new ApiException(ErrorKind.NOT_FOUND_OR_FALSE, detail);
  }
}
