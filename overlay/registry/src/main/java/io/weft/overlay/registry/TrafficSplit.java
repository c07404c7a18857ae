package io.weft.overlay.registry;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Divides a service's new connections between the values of one endpoint label.
 *
 * @param shares by label value, relative to their sum
 */
public record TrafficSplit(String label, SortedMap<String, Integer> shares) {
  private static final int MAX_GROUPS = 16;
  private static final int MAX_TOTAL = 1_000;
  private static final Pattern TEXT = Pattern.compile("[^,=\\p{Cc}]{1,128}");
  private static final Pattern SHARE = Pattern.compile("(.+):\\s*(\\d{1,9})");

  public TrafficSplit {
    shares = Collections.unmodifiableSortedMap(new TreeMap<>(shares));
    if (!TEXT.matcher(label).matches()
        || !shares.keySet().stream().allMatch(TEXT.asMatchPredicate())) {
      throw new IllegalArgumentException(
          "a split's label and values must have 1 to 128 printable characters, without ',' or '='");
    }
    ServiceSpec.checkRange("the number of values in a split", shares.size(), 1, MAX_GROUPS);
    long total = shares.values().stream().mapToLong(share -> share).sum();
    ServiceSpec.checkRange("the sum of a split's shares", total, 1, MAX_TOTAL);
    // Someone who writes only "canary:10" does not mean all connections.
    if (shares.size() == 1 && total != 100) {
      throw new IllegalArgumentException(
          "'%s' would get all connections; list the other values too, or give it 100"
              .formatted(shares.firstKey()));
    }
  }

  /** Reads {@code LABEL=VALUE:SHARE,...}. */
  public static TrafficSplit parse(String text) {
    int equals = text.indexOf('=');
    SortedMap<String, Integer> shares = new TreeMap<>();
    for (String item : text.substring(equals + 1).split(",", -1)) {
      Matcher share = SHARE.matcher(item.strip());
      if (equals < 0 || !share.matches()) {
        throw new IllegalArgumentException(
            "'%s' is not a split; use a label and whole numbers, as in version=stable:90,canary:10"
                .formatted(text));
      }
      String value = share.group(1).strip();
      if (shares.put(value, Integer.valueOf(share.group(2))) != null) {
        throw new IllegalArgumentException(
            "the split lists '%s' twice; give it one share".formatted(value));
      }
    }
    return new TrafficSplit(text.substring(0, equals).strip(), shares);
  }

  /** An endpoint's value of the label, if the split lists it. */
  public Optional<String> groupOf(Map<String, String> labels) {
    return Optional.ofNullable(labels.get(label)).filter(value -> shares.containsKey(value));
  }

  /** The form that {@link #parse} reads. The registry stores it, so it must not change. */
  @Override
  public String toString() {
    return shares.entrySet().stream()
        .map(share -> share.getKey() + ":" + share.getValue())
        .collect(Collectors.joining(",", label + "=", ""));
  }
}
