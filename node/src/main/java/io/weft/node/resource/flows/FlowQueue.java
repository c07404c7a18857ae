package io.weft.node.resource.flows;

import io.weft.hostnet.flow.FlowSample;
import io.weft.node.resource.flows.DepartedEndpoints.Snapshot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The samples and lookups that wait for the next batch. Bounded and thread-safe. */
final class FlowQueue {
  private static final int MAX_SAMPLES = 8_192;
  private static final int MAX_LOOKUPS = 16_384;
  private static final int MAX_LOOKUPS_PER_CLIENT = 2_048;

  /** Failed and refused lookups become no rules, so a sample of them is enough. */
  private static final int MAX_UNANSWERED_PER_CLIENT = 64;

  /**
   * {@code port} is the bridge port that it came from, and {@code endpoints} are as of its arrival.
   */
  record Sample(String port, FlowSample packet, Snapshot endpoints, long nanos) {}

  enum Outcome {
    ANSWERED,
    FAILED,
    REFUSED
  }

  record Lookup(List<String> endpointIds, String name, Outcome outcome) {
    boolean refused() {
      return outcome == Outcome.REFUSED;
    }
  }

  /** {@code renamed} are earlier samples whose destination has a further name. */
  record Batch(List<Sample> samples, List<Sample> renamed, List<Lookup> lookups) {}

  private final List<Sample> samples = new ArrayList<>();
  private final Map<List<Object>, Sample> renamed = new LinkedHashMap<>();
  private final Map<List<Object>, Set<Lookup>> lookups = new LinkedHashMap<>();
  private final Runnable lost;
  private int lookupCount;

  FlowQueue(Runnable lost) {
    this.lost = lost;
  }

  synchronized void addSample(Sample sample) {
    if (admit(samples.size())) {
      samples.add(sample);
    }
  }

  synchronized void addRenamed(Sample sample) {
    if (admit(renamed.size())) {
      renamed.put(List.of(sample.port(), sample.packet()), sample);
    }
  }

  private synchronized boolean admit(int queued) {
    if (queued >= MAX_SAMPLES) {
      lost.run();
      return false;
    }
    notifyAll();
    return true;
  }

  /** Queues a lookup, or returns false if there is no room. */
  synchronized boolean addLookup(Lookup lookup) {
    if (lookupCount >= MAX_LOOKUPS) {
      return false;
    }
    Set<Lookup> own =
        lookups.computeIfAbsent(
            List.of(lookup.endpointIds(), lookup.outcome()), _ -> new LinkedHashSet<>());
    int limit =
        lookup.outcome() == Outcome.ANSWERED ? MAX_LOOKUPS_PER_CLIENT : MAX_UNANSWERED_PER_CLIENT;
    if (own.size() < limit && own.add(lookup)) {
      lookupCount++;
      notifyAll();
    }
    return own.contains(lookup);
  }

  synchronized boolean isEmpty() {
    return samples.isEmpty() && renamed.isEmpty() && lookups.isEmpty();
  }

  synchronized void awaitAny() throws InterruptedException {
    while (isEmpty()) {
      wait();
    }
  }

  synchronized Batch take() {
    Batch batch =
        new Batch(
            List.copyOf(samples),
            List.copyOf(renamed.values()),
            lookups.values().stream().flatMap(Set::stream).toList());
    samples.clear();
    renamed.clear();
    lookups.clear();
    lookupCount = 0;
    return batch;
  }
}
