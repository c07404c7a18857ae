package io.weft.simulator.scenario;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A simulated host.
 *
 * @param number its identifier in faults, from 1
 * @param name defaults to {@code h} and the number
 * @param region for {@link LinkSpec}s, or null
 * @param clockDrift the clock rate: 1.02 gains 20 ms per second
 * @param config agent settings that override the scenario's
 * @param worker null for an admin
 */
public record ScenarioHost(
    int number,
    String name,
    @Nullable String region,
    SortedMap<String, String> labels,
    double clockDrift,
    SortedMap<String, String> config,
    @Nullable WorkerSpec worker) {
  /** Creates an admin host. */
  public ScenarioHost(
      int number,
      String name,
      @Nullable String region,
      SortedMap<String, String> labels,
      double clockDrift,
      SortedMap<String, String> config) {
    this(number, name, region, labels, clockDrift, config, null);
  }

  /** Creates a host that uses the scenario's settings. */
  public ScenarioHost(
      int number,
      String name,
      @Nullable String region,
      SortedMap<String, String> labels,
      double clockDrift) {
    this(number, name, region, labels, clockDrift, new TreeMap<>());
  }

  /** Copies the maps. */
  public ScenarioHost {
    labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    config = Collections.unmodifiableSortedMap(new TreeMap<>(config));
  }

  /** The host's labels, including its region. */
  public SortedMap<String, String> allLabels() {
    SortedMap<String, String> all = new TreeMap<>(labels);
    if (region != null) {
      all.putIfAbsent("region", region);
    }
    return all;
  }

  /** Returns a copy with the given worker role; null makes it an admin. */
  public ScenarioHost as(@Nullable WorkerSpec role) {
    return new ScenarioHost(number, name, region, labels, clockDrift, config, role);
  }

  public boolean isAdmin() {
    return worker == null;
  }

  public boolean isRogue() {
    return worker != null && worker.rogue();
  }

  /** Whether its scope includes the network. */
  public boolean mayUse(String network) {
    return worker == null || worker.networks().isEmpty() || worker.networks().contains(network);
  }

  /** A host with all defaults. */
  public static ScenarioHost plain(int number) {
    return new ScenarioHost(number, "h" + number, null, new TreeMap<>(), 1);
  }
}
