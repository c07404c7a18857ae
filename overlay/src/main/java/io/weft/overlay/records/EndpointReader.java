package io.weft.overlay.records;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import io.weft.vxlan.collect.PersistentMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Assembles one peer's endpoints from the records of its {@link EndpointWriter}. */
public final class EndpointReader {
  /** The hosts of a simulation would otherwise each hold a copy of every endpoint. */
  private static final Interner<EndpointRecord> RECORDS = Interners.newWeakInterner();

  private final Runnable malformed;
  private final Map<String, SortedMap<String, String>> labelSets = new TreeMap<>();

  /**
   * By the label set that they lack. They stay hidden: policy would misjudge them without labels.
   */
  private final Map<String, Map<String, byte[]>> waiting = new TreeMap<>();

  private final Map<String, String> waitsFor = new TreeMap<>();
  private PersistentMap<String, EndpointRecord> endpoints = PersistentMap.empty();

  /** Calls {@code malformed} for each record that it cannot read. */
  public EndpointReader(Runnable malformed) {
    this.malformed = malformed;
  }

  /** Whether the gossip key is that of an endpoint or a label set. */
  public static boolean reads(String key) {
    return key.startsWith(EndpointRecord.KEY_PREFIX) || key.startsWith(LabelSets.KEY_PREFIX);
  }

  /** The endpoints, by ID. */
  public PersistentMap<String, EndpointRecord> endpoints() {
    return endpoints;
  }

  /** Takes a record's new value, or null if it was removed. */
  public void changed(String key, byte @Nullable [] value) {
    if (key.startsWith(EndpointRecord.KEY_PREFIX)) {
      stopWaiting(key);
      String id = key.substring(EndpointRecord.KEY_PREFIX.length());
      EndpointRecord endpoint = value == null ? null : decode(key, value);
      endpoints = endpoints.with(endpoint == null ? id : endpoint.id(), endpoint);
    } else if (value == null) {
      labelSets.remove(key); // its users keep their labels until their own updates arrive
    } else {
      addLabelSet(key, value);
    }
  }

  private void addLabelSet(String key, byte[] value) {
    SortedMap<String, String> labels = LabelSets.decode(key, value);
    if (labels == null) {
      malformed.run();
      return;
    }
    labelSets.put(key, labels);
    new TreeMap<>(waiting.getOrDefault(key, Map.of())).forEach(this::changed);
  }

  private @Nullable EndpointRecord decode(String key, byte[] value) {
    if (RecordCodec.endpoint(key, value, set -> labelsOrWait(set, key, value))
        instanceof Parsed.Valid<EndpointRecord> valid) {
      return RECORDS.intern(valid.value());
    }
    if (!waitsFor.containsKey(key)) {
      malformed.run();
    }
    return null;
  }

  private @Nullable SortedMap<String, String> labelsOrWait(String set, String key, byte[] value) {
    SortedMap<String, String> labels = labelSets.get(set);
    if (labels == null) {
      waitsFor.put(key, set);
      waiting.computeIfAbsent(set, _ -> new TreeMap<>()).put(key, value);
    }
    return labels;
  }

  private void stopWaiting(String key) {
    String set = waitsFor.remove(key);
    if (set != null) {
      Objects.requireNonNull(waiting.get(set)).remove(key);
      waiting.remove(set, Map.of());
    }
  }
}
