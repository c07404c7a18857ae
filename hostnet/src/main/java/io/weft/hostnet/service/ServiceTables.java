package io.weft.hostnet.service;

import io.weft.hostnet.service.ServiceRuleset.Part;
import io.weft.linux.nftables.Nftables;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetContents;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.TableReconciler;
import io.weft.vxlan.desired.DesiredGateway;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.ServiceNetwork;
import java.net.InetAddress;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Keeps the nftables tables current. Only the frontends that changed are rendered and sent. */
final class ServiceTables {
  private record Key(int vni, Frontend frontend) {}

  private final TableReconciler inet;
  private final TableReconciler bridge;
  private final BooleanSupplier socketMatch;
  private final SetContents contents = new SetContents();
  private final Map<Key, Part> parts = new HashMap<>();
  private final BitSet ids = new BitSet();
  private List<SetElement> clients = List.of();
  private Map<InetAddress, Set<Places>> places = Map.of();
  private LimitRules.Tracking tracking = LimitRules.tracking(places);
  private List<Map.Entry<TableReconciler, Ruleset>> rulesets = List.of();

  ServiceTables(Nftables nftables, BooleanSupplier socketMatch) {
    this.socketMatch = socketMatch;
    inet = new TableReconciler(nftables, ServiceRuleset.INET);
    bridge = new TableReconciler(nftables, ServiceRuleset.BRIDGE);
  }

  /**
   * Installs what was last rendered, and returns whether that was a repair.
   *
   * @param open the first elements of the sets of {@link Places} that do not exist yet
   */
  boolean apply(List<SetElement> open) {
    open.forEach(contents::add);
    Map<SetElement, Boolean> changes = contents.takeChanges();
    open.forEach(changes::remove);
    try {
      return TableReconciler.applyAll(rulesets, contents, changes);
    } finally {
      // From now on the rules own these elements.
      open.forEach(contents::remove);
      var _ = contents.takeChanges();
    }
  }

  void render(
      List<ServiceNetwork> networks,
      List<DesiredGateway> routers,
      Map<Integer, Integer> zones,
      List<Listener> rivals,
      boolean observe) {
    updateParts(networks);
    clients.forEach(contents::remove);
    clients = networks.stream().flatMap(n -> ServiceRuleset.clients(n).stream()).toList();
    clients.forEach(contents::add);
    boolean unused = networks.isEmpty();
    Ruleset rules =
        unused
            ? new Ruleset(ServiceRuleset.INET)
            : ServiceRuleset.inet(networks, zones, rivals, socketMatch, observe);
    routers.forEach(gateway -> ServiceRuleset.routed(rules, gateway));
    parts.values().forEach(part -> rules.include(part.rules()));
    updateTracking(networks);
    rules.include(tracking.rules());
    rulesets =
        List.of(
            Map.entry(
                bridge,
                unused ? new Ruleset(ServiceRuleset.BRIDGE) : ServiceRuleset.bridge(networks)),
            Map.entry(inet, rules));
  }

  private void updateTracking(List<ServiceNetwork> networks) {
    Map<InetAddress, Set<Places>> wanted = LimitRules.places(networks);
    if (!wanted.equals(places)) {
      places = wanted;
      tracking.elements().forEach(contents::remove);
      tracking = LimitRules.tracking(wanted);
      tracking.elements().forEach(contents::add);
    }
  }

  private void updateParts(List<ServiceNetwork> networks) {
    Set<Key> wanted = new LinkedHashSet<>();
    networks.forEach(
        n -> n.frontends().forEach(frontend -> wanted.add(new Key(n.vni(), frontend))));
    parts.forEach((key, part) -> {
      if (!wanted.contains(key)) {
        ids.clear(part.id());
        part.elements().forEach(contents::remove);
      }
    });
    parts.keySet().retainAll(wanted);
    wanted.forEach(key -> parts.computeIfAbsent(key, this::add));
  }

  private Part add(Key key) {
    Part part = ServiceRuleset.frontend(ids.nextClearBit(0), key.vni(), key.frontend());
    ids.set(part.id());
    part.elements().forEach(contents::add);
    return part;
  }
}
