package io.weft.overlay.effect;

import io.weft.overlay.input.Nearest;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.PublicLabels;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.vxlan.desired.LocalWorkload;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** One network's endpoints, indexed by label. */
final class Census {
  private record Entry(EndpointRecord endpoint, Map<String, String> labels) {}

  private final String network;
  private final List<Entry> entries = new ArrayList<>();
  private final SortedMap<String, SortedMap<String, List<Entry>>> byLabel = new TreeMap<>();
  private final Map<LabelSelector, Boolean> hidden = new LinkedHashMap<>();

  Census(String network) {
    this.network = network;
  }

  void add(EndpointRecord endpoint) {
    Entry entry = new Entry(endpoint, PolicyLabels.inNetwork(network, endpoint.labels()));
    entries.add(entry);
    entry.labels.forEach((key, value) ->
        byLabel
            .computeIfAbsent(key, _ -> new TreeMap<>())
            .computeIfAbsent(value, _ -> new ArrayList<>())
            .add(entry));
  }

  List<EndpointRecord> matching(LabelSelector selector) {
    return selector.labels().entrySet().stream()
        .map(label -> values(label.getKey()).getOrDefault(label.getValue(), List.of()))
        .min(Comparator.comparingInt(List::size))
        .orElse(entries)
        .stream()
        .filter(entry -> selector.matches(entry.labels))
        .map(Entry::endpoint)
        .toList();
  }

  /** Whether an endpoint could match by labels that its host has had no reason to publish. */
  boolean mayHideMatches(LabelSelector selector) {
    return hidden.computeIfAbsent(
        selector,
        _ -> {
          Map<String, String> wanted = new TreeMap<>();
          wantedLabels(selector).forEach(l -> wanted.putIfAbsent(l.getKey(), l.getValue()));
          wanted.keySet().removeIf(PublicLabels::isGossiped);
          return !wanted.isEmpty()
              && entries.stream().anyMatch(entry -> mayMatch(entry, selector, wanted));
        });
  }

  private static boolean mayMatch(Entry entry, LabelSelector selector, Map<String, String> wanted) {
    Map<String, String> completed = new LinkedHashMap<>(wanted);
    completed.putAll(entry.labels);
    return WeftLabels.kind(entry.labels) != LocalWorkload.Kind.ATTACHED
        && completed.size() > entry.labels.size()
        && selector.matches(completed);
  }

  /**
   * Why a selector matches nothing, as a clause that starts with "; ", or else empty.
   *
   * @param partial whether some labels may be unknown, so that none can be called absent
   */
  String hint(LabelSelector selector, boolean partial) {
    if (entries.isEmpty() && !partial) {
      return "; the network has none yet";
    }
    List<Map.Entry<String, String>> absent =
        wantedLabels(selector).filter(l -> !exists(l.getKey(), l.getValue())).toList();
    for (var label : absent) {
      Optional<String> nearest = nearest(label.getKey(), label.getValue());
      if (nearest.isPresent()) {
        return "; did you mean '" + nearest.get() + "'?";
      }
    }
    if (partial) {
      return "";
    }
    if (absent.isEmpty()) {
      return wantedLabels(selector).count() > 1 ? "; none has these labels together" : "";
    }
    String key = absent.getFirst().getKey();
    SortedSet<String> values = new TreeSet<>(values(key).keySet());
    return values.isEmpty()
        ? "; none has the label '" + key + "'"
        : "; '%s' has the values %s%s"
            .formatted(
                key,
                String.join(", ", values.stream().limit(3).toList()),
                values.size() > 3 ? ", ..." : "");
  }

  private boolean exists(String key, String value) {
    return value.isEmpty() ? byLabel.containsKey(key) : values(key).containsKey(value);
  }

  /** The existing label with a similar value, a similar key, or the same value under any key. */
  private Optional<String> nearest(String key, String value) {
    Optional<String> similarKey =
        Nearest.of(key, byLabel.keySet().stream().filter(other -> !other.equals(key)).toList());
    if (value.isEmpty()) {
      return similarKey;
    }
    return Stream.concat(Stream.of(key), similarKey.stream())
        .flatMap(k -> Nearest.of(value, values(k).keySet()).map(v -> k + "=" + v).stream())
        .findFirst()
        .or(() ->
            byLabel.keySet().stream()
                .filter(k -> !k.equals(PolicyLabels.NAMESPACE_NAME) && exists(k, value))
                .findFirst()
                .map(k -> k + "=" + value));
  }

  private Map<String, List<Entry>> values(String key) {
    SortedMap<String, List<Entry>> values = byLabel.get(key);
    return values == null ? Map.of() : values;
  }

  /** The labels that a selector asks for; the value is empty where any will do. */
  private static Stream<Map.Entry<String, String>> wantedLabels(LabelSelector selector) {
    return Stream.concat(
        selector.labels().entrySet().stream(),
        selector.expressions().stream()
            .flatMap(e ->
                switch (e.operator()) {
                  case IN -> e.values().stream().map(value -> Map.entry(e.key(), value));
                  case EXISTS -> Stream.of(Map.entry(e.key(), ""));
                  case NOT_IN, DOES_NOT_EXIST -> Stream.empty();
                }));
  }
}
