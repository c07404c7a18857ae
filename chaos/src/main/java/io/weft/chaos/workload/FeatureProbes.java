package io.weft.chaos.workload;

import static io.weft.chaos.workload.Deployment.CLIENT;
import static io.weft.chaos.workload.Deployment.CLOSED_PORT;
import static io.weft.chaos.workload.Deployment.FAILING_PORT;
import static io.weft.chaos.workload.Deployment.GRANTED_PORT;
import static io.weft.chaos.workload.Deployment.HEIR;
import static io.weft.chaos.workload.Deployment.MOVING_LAN;
import static io.weft.chaos.workload.Deployment.POLICY;
import static io.weft.chaos.workload.Deployment.RELEASE;
import static io.weft.chaos.workload.Deployment.REUSE;
import static io.weft.chaos.workload.Deployment.REVOKED_PORT;
import static io.weft.chaos.workload.Deployment.SERVER;
import static io.weft.chaos.workload.Deployment.SETUP;
import static io.weft.chaos.workload.Deployment.STEADY_LAN;
import static io.weft.chaos.workload.Deployment.STEADY_PORT;
import static io.weft.chaos.workload.Deployment.STOP;
import static io.weft.chaos.workload.Deployment.TENANT;
import static io.weft.chaos.workload.Deployment.WITHDRAW;
import static io.weft.chaos.workload.Expectation.Kind.ALLOWED;
import static io.weft.chaos.workload.Expectation.Kind.DENIED;
import static io.weft.chaos.workload.Expectation.Kind.FORGOTTEN;
import static io.weft.chaos.workload.Expectation.Kind.RESOLVED;
import static io.weft.chaos.workload.Expectation.Kind.ROUTED;
import static io.weft.chaos.workload.Expectation.Kind.SERVED;

import io.weft.chaos.traffic.Prober;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Lists what must hold of a {@link Deployment}, and how each is probed. */
final class FeatureProbes {
  /** {@code send} takes the probe's sequence number. */
  record Probe(Expectation expected, IntFunction<Prober.Result> send) {}

  private record Target(
      String what, String from, List<String> to, IntFunction<Prober.Result> send) {
    Target without(String host) {
      return new Target(
          what, from, to.stream().filter(other -> !other.equals(host)).toList(), send);
    }
  }

  private final Deployment deployed;
  private final Prober prober;
  private final List<Probe> probes = new ArrayList<>();

  private FeatureProbes(Deployment deployed, Prober prober) {
    this.deployed = deployed;
    this.prober = prober;
  }

  static List<Probe> of(Deployment deployed, Prober prober) {
    FeatureProbes all = new FeatureProbes(deployed, prober);
    for (String host : deployed.hosts) {
      all.policy(host);
      all.services(host);
      all.names(host);
      all.routes(host);
    }
    return all.probes;
  }

  private void policy(String host) {
    String next = deployed.hosts.get((deployed.hosts.indexOf(host) + 1) % deployed.hosts.size());
    expect(ALLOWED, flow(host, CLIENT, next, SERVER, STEADY_PORT), SETUP, null);
    expect(DENIED, flow(host, SERVER, next, CLIENT, STEADY_PORT), null, null);

    Target revoked = flow(host, CLIENT, next, SERVER, REVOKED_PORT);
    expect(ALLOWED, revoked, SETUP, POLICY);
    expect(DENIED, revoked, POLICY, null);
    Target granted = flow(host, CLIENT, next, SERVER, GRANTED_PORT);
    expect(DENIED, granted, null, POLICY);
    expect(ALLOWED, granted, POLICY, null);
    expect(DENIED, flow(host, CLIENT, host, SERVER, CLOSED_PORT), null, null);

    expect(ALLOWED, flow(deployed.first, TENANT, host, SERVER, STEADY_PORT), SETUP, RELEASE);
    // From its first packet, even if the server's host has not learned of the reuse.
    expect(DENIED, flow(deployed.third, HEIR, host, SERVER, STEADY_PORT), null, null);
    // Shows that it is policy that stops the heir.
    expect(ALLOWED, flow(deployed.third, HEIR, host, CLIENT, STEADY_PORT), REUSE, null);
  }

  private void services(String host) {
    expect(SERVED, service(host, STEADY_PORT), SETUP, null);
    expect(SERVED, service(host, FAILING_PORT), SETUP, STOP);
    expect(SERVED, service(host, FAILING_PORT).without(deployed.third), STOP, null);
  }

  private void names(String host) {
    expect(RESOLVED, name(host, deployed.first, TENANT), SETUP, RELEASE);
    expect(FORGOTTEN, name(host, deployed.first, TENANT), REUSE, null);
    expect(RESOLVED, name(host, deployed.third, HEIR), REUSE, null);
  }

  private void routes(String host) {
    expect(ROUTED, lan(host, STEADY_LAN, deployed.third), SETUP, null);
    Target moving = lan(host, MOVING_LAN, deployed.first);
    expect(ROUTED, moving, SETUP, WITHDRAW);
    expect(ROUTED, moving.without(deployed.second), WITHDRAW, null);
  }

  private void expect(
      Expectation.Kind kind, Target target, @Nullable String after, @Nullable String until) {
    probes.add(
        new Probe(
            new Expectation(kind, target.what(), target.from(), target.to(), after, until),
            target.send()));
  }

  private Target flow(String from, String source, String to, String destination, int port) {
    return new Target(
        "%s to %s:%d".formatted(source, destination, port),
        from,
        List.of(to),
        sender(from, source, () -> deployed.address(to, destination), port));
  }

  private Target service(String from, int port) {
    return new Target(
        "service on port " + port,
        from,
        deployed.hosts,
        sender(from, CLIENT, () -> deployed.serviceAddress(port), port));
  }

  private Target lan(String from, String lan, String standby) {
    return new Target(
        "subnet " + lan + "0/24",
        from,
        List.of(deployed.second, standby),
        sender(from, CLIENT, () -> lan + "9", STEADY_PORT));
  }

  private Target name(String from, String owner, String role) {
    String name = Deployment.name(owner, role) + "." + deployed.network.name() + ".weft";
    String address = deployed.reusedAddress();
    Path namespace = deployed.namespace(from, CLIENT);
    return new Target(
        name + " resolves to " + address,
        from,
        List.of(owner),
        _ -> prober.resolve(namespace, name, address));
  }

  /** Alternates UDP and TCP. A replaced host's endpoints have new addresses. */
  private IntFunction<Prober.Result> sender(
      String host, String role, Supplier<String> address, int port) {
    Path namespace = deployed.namespace(host, role);
    return number -> {
      InetSocketAddress to = new InetSocketAddress(address.get(), port);
      return number % 2 == 0 ? prober.echo(namespace, to) : prober.connect(namespace, to);
    };
  }
}
