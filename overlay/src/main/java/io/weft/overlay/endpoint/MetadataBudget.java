package io.weft.overlay.endpoint;

import io.weft.overlay.records.LabelGroup;
import io.weft.overlay.records.LabelLimits;
import io.weft.overlay.records.PublicLabels;
import io.weft.overlay.records.RecordLimits;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.vxlan.desired.PortRange;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fits a container's metadata into its stored record, and so into the host's gossip quota. Images
 * and Compose add labels of any number and size, which must never keep a container from starting.
 */
public final class MetadataBudget {
  private static final int MAX_SHARE_BYTES = 1_024;
  private static final int MAX_ALIAS_BYTES = 2_048;

  /**
   * The size budget for a {@link LabelGroup}, in shares. It can be larger because few containers
   * have a group, and their replicas share it.
   */
  private static final int GROUP_SHARES = 32;

  /** Replaces a long value of which policies need only know that it exists. */
  private static final String OMITTED = "(omitted)";

  /** Protobuf's tags and lengths around one label or alias. */
  private static final int FRAMING_BYTES = 9;

  private static final Pattern BOILERPLATE =
      Pattern.compile(
          "(org\\.opencontainers|org\\.label-schema)\\..*|com\\.docker\\.compose\\.(?!(project|service)$).*");

  /** One endpoint's budget for metadata besides the {@link #required} labels. */
  public record Share(int optionalBytes) {}

  private MetadataBudget() {}

  /**
   * Bytes of optional labels for each of this many endpoints; a power of two, so it rarely changes.
   */
  public static int share(int endpoints) {
    return MAX_SHARE_BYTES / (endpoints > RecordLimits.MAX_ENDPOINTS / 2 ? 2 : 1);
  }

  /**
   * Keeps the {@link #required} labels, then the named ports and the shortest others that fit the
   * share. A label is never truncated: it could come to match a selector.
   *
   * @param id names the endpoint if its own name is unusable
   */
  public static Metadata fit(
      String id, Metadata full, NetworkPolicies policies, List<LabelUse> uses, Share share) {
    SortedMap<String, String> labels = required(full.labels(), policies, uses);
    addGroups(labels, full.labels(), share);
    List<Map.Entry<String, String>> optional =
        full.labels().entrySet().stream()
            .filter(l ->
                !labels.containsKey(l.getKey())
                    && !LabelGroup.includes(l.getKey())
                    && LabelLimits.LARGE.allows(l.getKey(), l.getValue())
                    && !BOILERPLATE.matcher(l.getKey().replace(PolicyLabels.IMAGE, "")).matches())
            .sorted(
                Comparator.comparing(
                        (Map.Entry<String, String> l) -> !l.getKey().startsWith(PolicyLabels.PORT))
                    .thenComparing(l -> !PublicLabels.includes(l.getKey()))
                    .thenComparing(l -> l.getKey().startsWith(PolicyLabels.IMAGE))
                    .thenComparingInt(l -> bytes(l.getKey() + l.getValue())))
            .toList();
    int left = share.optionalBytes;
    for (Map.Entry<String, String> label : optional) {
      left -= bytes(label.getKey() + label.getValue());
      if (left >= 0 && labels.size() < LabelLimits.LARGE.count()) {
        labels.put(label.getKey(), label.getValue());
      }
    }
    if (share.optionalBytes > 0 && labels.size() < LabelLimits.LARGE.count()) {
      keepOneInvalid(labels, full.labels());
    }
    return new Metadata(
        AttachValidator.isName(full.name()) ? full.name() : Metadata.anonymous(id).name(),
        labels,
        aliases(full),
        // Discovery defaults to the lowest port.
        full.ports().stream()
            .sorted(Comparator.comparingInt(PortRange::first))
            .limit(RecordLimits.MAX_PORTS)
            .toList());
  }

  /** Trims metadata where only policies select labels. */
  public static Metadata fit(
      String id, Metadata full, NetworkPolicies policies, int optionalBytes) {
    return fit(id, full, policies, List.of(), new Share(optionalBytes));
  }

  /**
   * The labels that must survive in every runtime: those that policies, services and identities
   * select, the endpoint's limits, its ports and the scope of its names.
   */
  public static SortedMap<String, String> required(
      SortedMap<String, String> all, NetworkPolicies policies, List<LabelUse> uses) {
    SortedMap<String, String> labels = forPolicies(all, policies);
    for (LabelUse use : uses) {
      if (use.selector().matches(all)) {
        labels.putAll(use.selector().labels());
        use.keys().forEach(key -> keep(labels, key, all.get(key)));
      }
    }
    WeftLabels.LIMITS.forEach(key -> keep(labels, key, all.get(key)));
    keep(labels, WeftLabels.HOST_LOCAL, all.get(WeftLabels.HOST_LOCAL));
    Stream.of(
            WeftLabels.PUBLISHED_PORTS, WeftLabels.NO_ROUTE, WeftLabels.STATE, PolicyLabels.UNKNOWN)
        .filter(key -> all.get(key) != null)
        .forEach(key -> labels.put(key, all.get(key)));
    return labels;
  }

  /** Keeps the first unknown or invalid {@code weft.*} label, so that the host can report it. */
  public static void keepOneInvalid(Map<String, String> kept, SortedMap<String, String> all) {
    all.entrySet().stream()
        .filter(l -> l.getKey().length() <= RecordLimits.MAX_TEXT)
        .filter(l -> WeftLabels.error(l.getKey(), l.getValue()).isPresent())
        .findFirst()
        .ifPresent(l -> keep(kept, l.getKey(), l.getValue()));
  }

  private static void keep(Map<String, String> kept, String key, @Nullable String value) {
    if (value != null) {
      kept.putIfAbsent(key, bounded(value));
    }
  }

  /** The value, or a placeholder if it is long. */
  public static String bounded(String value) {
    return value.length() > RecordLimits.MAX_TEXT ? OMITTED : value;
  }

  /**
   * The labels that policies need, with long values replaced by a placeholder. A value that a
   * policy compares stays whole, even if the endpoint is then refused.
   */
  private static SortedMap<String, String> forPolicies(
      SortedMap<String, String> all, NetworkPolicies policies) {
    SortedMap<String, String> labels = policies.requiredLabels(all);
    for (Map.Entry<String, String> label : labels.entrySet()) {
      if (label.getValue().length() > RecordLimits.MAX_TEXT) {
        String value = label.setValue(OMITTED);
        if (!policies.treatsAlike(labels, all) || !policies.audited().treatsAlike(labels, all)) {
          label.setValue(value);
        }
      }
    }
    return labels;
  }

  private static void addGroups(
      Map<String, String> kept, SortedMap<String, String> all, Share share) {
    int left = share.optionalBytes * GROUP_SHARES;
    for (LabelGroup group : LabelGroup.values()) {
      Map<String, String> labels = group.withContext(all);
      int size = labels.entrySet().stream().mapToInt(l -> bytes(l.getKey() + l.getValue())).sum();
      if (size <= left
          && kept.size() + labels.size() + LabelGroup.values().length <= LabelLimits.LARGE.count()
          && LabelLimits.LARGE.allows(labels)) {
        kept.putAll(labels);
        left -= size;
      } else if (!labels.isEmpty()) {
        kept.put(group.overflowKey(), "true");
      }
    }
  }

  /** The aliases that {@link #fit} leaves out. */
  public static List<String> droppedAliases(Metadata full) {
    List<String> dropped = new ArrayList<>(full.aliases());
    dropped.removeAll(aliases(full));
    dropped.removeAll(List.of(full.name(), ""));
    return dropped;
  }

  private static List<String> aliases(Metadata full) {
    List<String> aliases = new ArrayList<>();
    int left = MAX_ALIAS_BYTES;
    for (String alias : full.aliases()) {
      boolean fits = bytes(alias) <= left && aliases.size() < RecordLimits.MAX_ALIASES;
      if (fits
          && AttachValidator.isName(alias)
          && !alias.equals(full.name())
          && !aliases.contains(alias)) {
        aliases.add(alias);
        left -= bytes(alias);
      }
    }
    return aliases;
  }

  private static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length + FRAMING_BYTES;
  }
}
