package io.weft.simulator.fleet.checks;

import io.weft.identity.core.Grants;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.scenario.FeatureWork.DeclareIdentity;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Checks INV-ID-1 against the scenario's steps and the labels that each container was started with.
 * A host may lag behind a change, so any earlier declaration justifies a grant for a while.
 */
final class IdentityChecker {
  private static final String INVARIANT = "INV-ID-1";

  private final Fleet fleet;
  private final RaftTruth truth;
  private final Containers containers;
  private final Map<Integer, Grants> latest = new TreeMap<>();

  IdentityChecker(Fleet fleet, RaftTruth truth, Containers containers) {
    this.fleet = fleet;
    this.truth = truth;
    this.containers = containers;
  }

  private Stream<DeclareIdentity> declarations(String name, FleetHost host) {
    return fleet.scenario().steps(DeclareIdentity.class).stream()
        .filter(step -> FleetHost.millis(step.atMillis()) <= fleet.world().nowNanos())
        .filter(step -> step.name().equals(name) && step.hosts().contains(host.number));
  }

  void granted(FleetHost host, Grants grants) {
    Grants before = latest.put(host.number, grants);
    grants
        .svids()
        .forEach((name, svid) -> {
          Grants.Svid old = before == null ? null : before.svids().get(name);
          if (old != null && !old.credential().equals(svid.credential())) {
            fleet.findings().mark("svid-renewed");
          }
        });
    grants
        .endpoints()
        .forEach((id, grant) -> containers.byId(id).ifPresent(c -> checkGrant(host, c, grant)));
  }

  private void checkGrant(FleetHost host, Container container, Grants.Endpoint grant) {
    for (String name : grant.identities()) {
      fleet.findings().exercised(INVARIANT);
      if (!grant.netns().equals(container.order.netns())
          || declarations(name, host).noneMatch(s -> selects(s.network(), s.select(), container))) {
        fleet
            .findings()
            .violated(INVARIANT, host, "%s got the identity %s".formatted(container, name));
      }
    }
  }

  private static boolean selects(String network, Map<String, String> labels, Container container) {
    return container.order.network().equals(network) && container.has(labels);
  }

  /** Checks a voter's event, which names the certificate's holder. */
  void emitted(FleetHost voter, HostEvent event) {
    if (event.type().equals("svid-refused")) {
      fleet.findings().mark("svid-refused");
    } else if (event.type().equals("svid-issued")
        && fleet.hosts().stream()
            .filter(host -> event.cause().contains("host " + host.spec.name() + " "))
            .noneMatch(host -> declarations(event.subject(), host).findAny().isPresent())) {
      fleet
          .findings()
          .violated(INVARIANT, voter, "issued %s %s".formatted(event.subject(), event.cause()));
    }
  }

  /** With a quorum, each container has exactly the identities that are declared now. */
  void check(Viewpoint view, Consumer<Lapse> lapses) {
    Grants grants = latest.get(view.host().number);
    if (grants == null) {
      return;
    }
    for (Container container : view.containers()) {
      if (container.host != view.host() || !view.hasQuorumFor(INVARIANT)) {
        continue;
      }
      fleet.findings().checked(INVARIANT);
      List<String> expected =
          truth.view().identities().values().stream()
              .filter(identity -> identity.pins().containsValue(view.host().identity()))
              .filter(i -> selects(i.network(), i.selector().labels(), container))
              .map(WorkloadIdentity::name)
              .toList();
      Grants.Endpoint grant = grants.endpoints().get(container.id());
      List<String> actual = grant == null ? List.of() : grant.identities();
      if (!actual.equals(expected)) {
        lapses.accept(
            new Lapse(
                INVARIANT,
                view.host(),
                List.of(container.id()),
                "%s has the identities %s instead of %s".formatted(container, actual, expected)));
      }
    }
  }
}
