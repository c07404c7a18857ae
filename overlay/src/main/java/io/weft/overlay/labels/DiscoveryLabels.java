package io.weft.overlay.labels;

import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.LabelGroup;
import io.weft.overlay.records.WeftLabels;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Finds the containers that ask to be discovered, and the endpoint at which to list each. */
public final class DiscoveryLabels {
  public static final List<LabelGroup> TOOLS = List.of(LabelGroup.PROMETHEUS, LabelGroup.TRAEFIK);

  /**
   * Set by the runtime while a container must get no requests. Release 0.3.0 does not know the
   * label, and therefore leaves the container out too.
   */
  public static final String STATE = "traefik.weft.state";

  public static final String PAUSED = "paused";

  private static final String NETWORK = "traefik.docker.network";

  private DiscoveryLabels() {}

  /**
   * Whether the labels enable discovery by this tool. Also true for an invalid value, so that it is
   * reported.
   */
  public static boolean optsIn(LabelGroup tool, Map<String, String> labels) {
    return labels.containsKey(tool.overflowKey())
        || isOn(labels, tool == LabelGroup.TRAEFIK ? "traefik.enable" : "prometheus.io/scrape");
  }

  public static boolean isOn(Map<String, String> labels, String key) {
    return find(labels, key).filter(value -> !value.matches("(?i)0|f|false")).isPresent();
  }

  private static Optional<String> find(Map<String, String> labels, String key) {
    return labels.entrySet().stream()
        .filter(label -> label.getKey().equalsIgnoreCase(key))
        .map(Map.Entry::getValue)
        .reduce((_, last) -> last);
  }

  /**
   * The labels that publish a container through the endpoints of the one whose namespace it uses.
   */
  public static Map<String, String> ofSidecar(String name, SortedMap<String, String> labels) {
    Map<String, String> carried = new TreeMap<>();
    TOOLS.stream()
        .filter(tool -> optsIn(tool, labels))
        .forEach(tool ->
            tool.withContext(labels)
                .forEach((key, value) ->
                    carried.put(LabelGroup.SIDECARS.prefix() + name + "/" + key, value)));
    return carried;
  }

  static List<Labelled> select(
      List<Labelled> endpoints, DiscoveryQuery query, Consumer<Labelled.Rejection> reject) {
    List<Labelled> all = new ArrayList<>(endpoints);
    for (Labelled source : endpoints) {
      try {
        all.addAll(sidecars(source));
      } catch (IllegalArgumentException e) {
        reject.accept(new Labelled.Rejection(source, String.valueOf(e.getMessage())));
      }
    }
    Map<String, List<Labelled>> containers = new LinkedHashMap<>();
    all.stream()
        .filter(source -> optsIn(query.tool(), source.endpoint().labels()))
        .forEach(source ->
            containers.computeIfAbsent(source.container(), _ -> new ArrayList<>()).add(source));
    List<Labelled> selected = new ArrayList<>();
    for (List<Labelled> attached : containers.values()) {
      List<Labelled> chosen =
          attached.stream()
              .filter(e -> query.tool() == LabelGroup.TRAEFIK && isOnChosenNetwork(e))
              .toList();
      List<Labelled> candidates = chosen.isEmpty() ? attached : chosen;
      List<Labelled> covered = candidates.stream().filter(query::covers).toList();
      if (covered.isEmpty() && query.exclusive()) {
        Labelled first = candidates.getFirst();
        reject.accept(
            new Labelled.Rejection(
                first,
                "it uses network %s, which the discovery URL does not list"
                    .formatted(first.network().name())));
      }
      selected.addAll(Labelled.oncePerContainer(covered));
    }
    return selected;
  }

  private static boolean isOnChosenNetwork(Labelled source) {
    return find(source.endpoint().labels(), NETWORK)
        .filter(source.network().name()::equalsIgnoreCase)
        .isPresent();
  }

  /**
   * The containers that share this endpoint's namespace. As in Traefik, they have no default port,
   * and the endpoint's choice of network wins.
   */
  private static List<Labelled> sidecars(Labelled carrier) {
    Map<String, SortedMap<String, String>> byName = new TreeMap<>();
    carrier
        .read(LabelGroup.SIDECARS)
        .forEach((key, value) -> {
          String[] parts = key.split("/", 2);
          if (parts.length == 2
              && carrier.host().grant().scope().allowsEndpointLabel(parts[1], value)) {
            byName.computeIfAbsent(parts[0], _ -> new TreeMap<>()).put(parts[1], value);
          }
        });
    EndpointRecord e = carrier.endpoint();
    List<Labelled> sidecars = new ArrayList<>();
    byName.forEach((name, labels) -> {
      find(e.labels(), NETWORK).ifPresent(network -> labels.put(NETWORK, network));
      labels.compute(WeftLabels.STATE, (key, _) -> e.labels().get(key));
      String admitted = carrier.host().grant().scope().matchesName(name) ? name : "";
      sidecars.add(
          new Labelled(
              carrier.host(),
              carrier.network(),
              new EndpointRecord(
                  e.id(), admitted, e.networkId(), e.vni(), e.ips(), e.mac(), labels, e.fence()),
              carrier.live()));
    });
    return sidecars;
  }
}
