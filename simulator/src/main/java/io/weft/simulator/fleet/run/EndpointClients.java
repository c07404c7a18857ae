package io.weft.simulator.fleet.run;

import static io.weft.simulator.fleet.run.ClientContext.MAX_TRIES;
import static io.weft.simulator.fleet.run.ClientContext.RETRY_NANOS;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.endpoint.AttachOrder;
import io.weft.overlay.endpoint.EndpointOptions;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.simulator.fleet.checks.AddressHistory;
import io.weft.simulator.fleet.checks.InvariantMonitor;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.scenario.Work;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Simulated clients that attach, move and detach endpoints, and retry refusals. */
final class EndpointClients {
  /** The attempt limit for a move, since the old owner may still hold the address. */
  private static final int MOVE_TRIES = 10;

  private static final long NANOS_PER_MILLI = 1_000_000L;

  private final Fleet fleet;
  private final InvariantMonitor monitor;
  private final ClientContext context;
  private final AddressHistory addresses;

  /** Pending attaches, by sequence number. */
  private final TreeMap<Integer, Ordered> waiting = new TreeMap<>();

  /** The last host to take each reserved address. */
  private final TreeMap<String, Integer> movedTo = new TreeMap<>();

  private int orders;

  private record Template(String network, Map<String, String> labels, boolean dns) {
    Template(Work.Attach step) {
      this(step.network(), step.labels(), step.dns());
    }
  }

  private record Ordered(FleetHost host, long sinceNanos, int triesLeft) {}

  EndpointClients(
      Fleet fleet, InvariantMonitor monitor, ClientContext context, AddressHistory addresses) {
    this.fleet = fleet;
    this.monitor = monitor;
    this.context = context;
    this.addresses = addresses;
  }

  void attach(Work.Attach work) {
    for (FleetHost host : fleet.hosts()) {
      if ((work.hosts().isEmpty() || work.hosts().contains(host.number))
          && host.spec.mayUse(work.network())) {
        for (int i = 0; i < work.perHost(); i++) {
          waiting.put(++orders, new Ordered(host, fleet.world().nowNanos(), MAX_TRIES));
          attach(host, new Template(work), work.ip(), MAX_TRIES, orders);
        }
      }
    }
  }

  /**
   * Attaches one endpoint.
   *
   * @param ip the address that it requests, or null for any
   */
  private void attach(
      FleetHost host, Template template, @Nullable String ip, int tries, int number) {
    if (context.isOver()) {
      return;
    }
    Runnable retry =
        () -> context.again(tries - 1, () -> attach(host, template, ip, tries - 1, number));
    if (!host.running()) {
      retry.run();
      return;
    }
    String id = fleet.nextEndpointId();
    AttachOrder order =
        new AttachOrder(
            id,
            template.network(),
            "/netns/" + id,
            "eth0",
            ip,
            null,
            monitor.features().services().endpointLabels(template.labels()),
            List.of(),
            Owner.attached(id, "eth0"),
            new EndpointOptions(template.dns(), false));
    monitor.features().containers().ordered(order);
    AddressHistory.Call call = addresses.attaching(host);
    host.ask(
        new HostInput.Attach(
            order,
            Reply.of(
                endpoint -> {
                  addresses.attached(call, host, endpoint.record());
                  served(number);
                  if (ip != null) {
                    moved(host, ip);
                  }
                  monitor.attached(host, endpoint);
                },
                refusal -> {
                  call.refused(refusal.message());
                  monitor.refused(host.number, refusal);
                  switch (refusal.kind()) {
                    case NOT_FOUND, NO_QUORUM, FAILED -> retry.run();
                    case INVALID, FORBIDDEN -> {}
                    case REFUSED -> {
                      if (ip != null) {
                        retry.run(); // it may be free soon
                      }
                    }
                  }
                })));
    if (fleet.scenario().expect().servedWithinMillis() > 0) {
      waiting.computeIfPresent(number, (_, o) -> new Ordered(host, o.sinceNanos(), tries));
      long life = host.life();
      fleet.world().after(RETRY_NANOS, () -> unlessDown(host, life, template, tries, number));
    }
  }

  /** Retries an attach whose host crashed before responding. */
  private void unlessDown(FleetHost host, long life, Template template, int tries, int number) {
    Ordered order = waiting.get(number);
    if (order == null || order.triesLeft() != tries) {
      return;
    }
    if (host.life() == life) {
      fleet.world().after(RETRY_NANOS, () -> unlessDown(host, life, template, tries, number));
    } else {
      context.again(tries - 1, () -> attach(host, template, null, tries - 1, number));
    }
  }

  private void served(int number) {
    Ordered order = waiting.remove(number);
    if (order != null) {
      monitor.measures().served((fleet.world().nowNanos() - order.sinceNanos()) / 1e9);
    }
  }

  int pending() {
    return waiting.size();
  }

  /** Checks pending attaches against the scenario's deadline, if any. */
  void look() {
    long bound = fleet.scenario().expect().servedWithinMillis() * NANOS_PER_MILLI;
    if (bound == 0 || waiting.isEmpty()) {
      return;
    }
    Ordered longest = waiting.firstEntry().getValue();
    if (fleet.world().nowNanos() - longest.sinceNanos() > bound) {
      fleet
          .findings()
          .violated(
              "not-served",
              longest.host(),
              "%d users wait for an endpoint, the first for more than %d ms"
                  .formatted(waiting.size(), bound / NANOS_PER_MILLI));
    }
  }

  void move(Work.Move work) {
    List<FleetHost> running = fleet.running();
    if (context.isOver()) {
      return;
    }
    int chosen = 1 + context.draw(work).nextInt(work.addresses());
    running.stream()
        .map(host -> reserved(host, work.network()))
        .flatMap(Optional::stream)
        .findFirst()
        .map(reserved -> reserved.base().plus(chosen).toInetAddress())
        .ifPresent(address -> {
          running.forEach(host -> detach(host, work.network(), address));
          FleetHost to = context.one(running, work);
          attach(to, nextOwner(work), address.getHostAddress(), MOVE_TRIES, 0);
        });
    long next = fleet.world().nowNanos() + work.everyMillis() * NANOS_PER_MILLI;
    if (next <= work.untilMillis() * NANOS_PER_MILLI) {
      fleet.world().at(next, () -> move(work));
    }
  }

  /**
   * Chooses the labels of a moved address's next owner. Changing them exposes hosts that still
   * apply the former owner's rules.
   */
  private Template nextOwner(Work.Move work) {
    List<Template> templates =
        fleet.scenario().steps(Work.Attach.class).stream()
            .filter(step -> step.network().equals(work.network()) && !step.labels().isEmpty())
            .map(Template::new)
            .toList();
    return templates.isEmpty()
        ? new Template(work.network(), Map.of(), false)
        : context.one(templates, work);
  }

  private static Optional<IpPrefix> reserved(FleetHost host, String name) {
    var core = host.core();
    return core == null
        ? Optional.empty()
        : core.registry().network(name).map(network -> network.reserved());
  }

  private void moved(FleetHost host, String ip) {
    Integer before = movedTo.put(ip, host.number);
    if (before != null && before != host.number) {
      fleet.findings().mark("reserved-moved");
    }
  }

  private void detach(FleetHost host, String network, InetAddress address) {
    var core = host.core();
    if (core != null) {
      core.localEndpoints().stream()
          .filter(e -> e.networkName().equals(network) && e.record().ips().contains(address))
          .forEach(e -> detach(host, e));
    }
  }

  private void detach(FleetHost host, LocalEndpoint endpoint) {
    String id = endpoint.record().id();
    monitor.detached(id, true);
    AddressHistory.Call call = addresses.detaching(id);
    host.ask(
        new HostInput.Detach(
            id,
            Reply.of(
                gone -> call.done(),
                refusal -> {
                  call.refused(refusal.message());
                  // An earlier request may be detaching an endpoint that is not found.
                  monitor.detached(id, refusal.kind() == Refusal.Kind.NOT_FOUND);
                  monitor.refused(host.number, refusal);
                })));
  }

  void churn(Work.Churn work) {
    if (context.isOver()) {
      return;
    }
    List<FleetHost> holders = new ArrayList<>();
    List<LocalEndpoint> endpoints = new ArrayList<>();
    for (FleetHost host : fleet.running()) {
      var core = host.core();
      if (core != null) {
        for (LocalEndpoint endpoint : core.localEndpoints()) {
          if (endpoint.networkName().equals(work.network())
              && endpoint.record().gateway() == null) {
            holders.add(host);
            endpoints.add(endpoint);
          }
        }
      }
    }
    int count =
        endpoints.isEmpty()
            ? 0
            : Math.clamp(Math.round(endpoints.size() * work.fraction()), 1, endpoints.size());
    List<FleetHost> running = fleet.running();
    RandomGenerator random = context.draw(work);
    for (int i = 0; i < count; i++) {
      int chosen = random.nextInt(endpoints.size());
      FleetHost from = holders.remove(chosen);
      LocalEndpoint endpoint = endpoints.remove(chosen);
      detach(from, endpoint);
      FleetHost to = random.nextBoolean() ? from : context.one(running, work);
      attach(
          to,
          new Template(work.network(), endpoint.record().labels(), endpoint.options().dns()),
          null,
          3,
          0);
    }
    long next = fleet.world().nowNanos() + work.everyMillis() * NANOS_PER_MILLI;
    if (next <= work.untilMillis() * NANOS_PER_MILLI) {
      fleet.world().at(next, () -> churn(work));
    }
  }
}
