package io.weft.overlay.records;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import io.weft.collect.PersistentMap;
import java.util.Collections;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Assembles one peer's endpoints from the records of its {@link EndpointWriter}. */
public final class EndpointReader {
  /**
   * Interns records, so that the hosts of a simulation do not each hold a copy of every endpoint.
   */
  private static final Interner<EndpointRecord> RECORDS = Interners.newWeakInterner();

  private final Runnable malformed;

  // There is a reader for each peer, and an empty persistent map takes no memory.
  private PersistentMap<String, SortedMap<String, String>> labelSets = PersistentMap.empty();

  /**
   * The records that wait for a label set, by its key. They stay hidden: policy would misclassify
   * them without labels.
   */
  private PersistentMap<String, PersistentMap<String, byte[]>> waiting = PersistentMap.empty();

  private PersistentMap<String, String> waitsFor = PersistentMap.empty();
  private PersistentMap<String, EndpointRecord> endpoints = PersistentMap.empty();

  /**
   * The endpoints unchanged since the peer restarted. The peer may have deleted them without
   * announcing it.
   */
  private PersistentMap<String, EndpointRecord> inherited = PersistentMap.empty();

  /** Inherited endpoints that are hidden, because a newer one took their address, by gossip key. */
  private PersistentMap<String, EndpointRecord> displaced = PersistentMap.empty();

  private long generation;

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

  /**
   * Whether the record is hidden because a newer endpoint took its address. It stays hidden after
   * that endpoint is withdrawn, whose last frames would otherwise get its access (INV-POL-1). It
   * returns only if the peer publishes it again, as after restoring a disk.
   */
  public boolean isDisplaced(String key) {
    return displaced.containsKey(key);
  }

  /** Sets the peer's generation, to which the following changes belong. */
  public void generation(long current) {
    if (current != generation) {
      generation = current;
      inherited = endpoints;
    }
  }

  /** Takes a record's new value, or null if it was removed. */
  public void changed(String key, byte @Nullable [] value) {
    if (key.startsWith(EndpointRecord.KEY_PREFIX)) {
      stopWaiting(key);
      String id = key.substring(EndpointRecord.KEY_PREFIX.length());
      EndpointRecord endpoint = value == null ? null : decode(key, value);
      endpoints = endpoints.with(endpoint == null ? id : endpoint.id(), endpoint);
      inherited = inherited.without(id);
      displaced = displaced.without(key);
      if (endpoint != null) {
        displaceFormerOwners(endpoint);
      }
    } else if (value == null) {
      labelSets =
          labelSets.without(key); // its users keep their labels until their own updates arrive
    } else {
      addLabelSet(key, value);
    }
  }

  private void displaceFormerOwners(EndpointRecord owner) {
    for (EndpointRecord old : inherited.values()) {
      if (shareAddress(old, owner)) {
        displaced = displaced.with(old.key(), old);
        endpoints = endpoints.without(old.id());
        inherited = inherited.without(old.id());
      }
    }
  }

  private static boolean shareAddress(EndpointRecord a, EndpointRecord b) {
    return !Collections.disjoint(a.ips(), b.ips()) && a.networkId().equals(b.networkId());
  }

  private void addLabelSet(String key, byte[] value) {
    SortedMap<String, String> labels = LabelSets.decode(key, value);
    if (labels == null) {
      malformed.run();
      return;
    }
    labelSets = labelSets.with(key, labels);
    waitingFor(key).forEach(this::changed);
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
      waitsFor = waitsFor.with(key, set);
      waiting = waiting.with(set, waitingFor(set).with(key, value));
    }
    return labels;
  }

  private PersistentMap<String, byte[]> waitingFor(String set) {
    return waiting.getOrDefault(set, PersistentMap.empty());
  }

  private void stopWaiting(String key) {
    String set = waitsFor.get(key);
    if (set != null) {
      waitsFor = waitsFor.without(key);
      PersistentMap<String, byte[]> rest = waitingFor(set).without(key);
      waiting = waiting.with(set, rest.isEmpty() ? null : rest);
    }
  }
}
