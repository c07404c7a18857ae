package io.weft.overlay.endpoint;

import com.google.common.collect.Maps;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.LabelGroup;
import io.weft.overlay.records.PublicLabels;
import io.weft.overlay.records.PublishedPort;
import io.weft.overlay.records.RecordLimits;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.WorkloadIdentity;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Derives the record that the cluster sees from the one that this host stores. A container's labels
 * often hold secrets, so it keeps only the public ones, and those that something selects. A new
 * selector discloses its labels in the step that learns of it, without the container's runtime.
 */
final class Disclosure {
  /** The discovery labels of one endpoint, and the version that stands in for them. */
  private record Withheld(Map<String, String> labels, String version) {}

  private record Selectors(
      PolicyIndex policies, List<Service> services, Map<String, WorkloadIdentity> identities) {}

  private final EndpointHost host;
  private final Map<String, Withheld> withheld = new TreeMap<>();
  private Map<String, String> overLimit = Map.of();
  private Set<String> draining = Set.of();
  private boolean registryChanged;

  /** Null until a label is withheld, so that other hosts do no work. */
  private @Nullable Selectors selectors;

  private List<LabelUse> uses = List.of();

  Disclosure(EndpointHost host) {
    this.host = host;
  }

  void registryChanged() {
    registryChanged = true;
  }

  /** Whether {@link #follow} may find other selectors. */
  boolean isOutdated() {
    return selectors != null && (registryChanged || !selectors.policies().equals(host.policies()));
  }

  private Selectors current() {
    RegistryView registry = host.registry();
    return new Selectors(host.policies(), registry.services(), registry.identities());
  }

  /** Takes the current selectors, and returns whether they have changed. */
  boolean follow() {
    registryChanged = false;
    Selectors now = current();
    if (now.equals(selectors)) {
      return false;
    }
    selectors = now;
    uses =
        LabelUse.all(
            now.services().stream().filter(Service::isBalanced).toList(),
            now.identities().values());
    return true;
  }

  /** Sets the value of {@link WeftLabels#OVER_LIMIT}, by endpoint ID. */
  void overLimit(Map<String, String> byEndpoint) {
    overLimit = byEndpoint;
  }

  /** Sets the IDs of the drained endpoints, and returns whether they have changed. */
  boolean draining(Set<String> ids) {
    boolean changed = !ids.equals(draining);
    draining = ids;
    return changed;
  }

  void forget(String id) {
    withheld.remove(id);
  }

  EndpointRecord of(LocalEndpoint endpoint) {
    EndpointRecord record = endpoint.record();
    SortedMap<String, String> all = record.labels();
    boolean container = endpoint.isContainer();
    SortedMap<String, String> labels = new TreeMap<>(all);
    if (container) {
      labels
          .keySet()
          .removeIf(key -> !PublicLabels.isGossiped(key) || key.startsWith(WeftLabels.KUBERNETES));
      if (labels.size() < all.size()) {
        disclose(endpoint, labels);
      }
    } else {
      labels.keySet().removeAll(WeftLabels.DERIVED);
    }
    describe(endpoint, labels);
    return labels.equals(all) ? record : record.withLabels(labels);
  }

  private void disclose(LocalEndpoint endpoint, SortedMap<String, String> labels) {
    if (selectors == null) {
      var _ = follow();
    }
    String id = endpoint.record().id();
    SortedMap<String, String> all = endpoint.record().labels();
    List<LabelUse> own =
        uses.stream().filter(use -> use.network().equals(endpoint.networkName())).toList();
    labels.putAll(MetadataBudget.required(all, host.policies().in(endpoint.networkName()), own));
    Map<String, String> discovery = Maps.filterKeys(all, LabelGroup::isDiscovery);
    if (!discovery.isEmpty()) {
      // Not a digest, against which other hosts could test their guesses of a password.
      Withheld last =
          withheld.compute(
              id,
              (_, old) ->
                  old != null && old.labels().equals(discovery)
                      ? old
                      : new Withheld(discovery, Long.toHexString(host.now())));
      labels.put(WeftLabels.DISCOVERY_VERSION, last.version());
    }
  }

  private void describe(LocalEndpoint endpoint, SortedMap<String, String> labels) {
    Owner.Kind runtime = endpoint.owner().runtime();
    if (runtime == Owner.Kind.HOST || runtime == Owner.Kind.DOCKER) {
      labels.put(WeftLabels.RUNTIME, runtime.name().toLowerCase(Locale.ROOT));
    } else if (endpoint.isContainer() && endpoint.owner().isPlugin()) {
      labels.put(WeftLabels.RUNTIME, "container");
    }
    if (draining.contains(endpoint.record().id())) {
      labels.put(WeftLabels.STATE, WeftLabels.DRAINING);
    }
    String mapped =
        PublishedPort.label(
            endpoint.options().portMappings().stream()
                .map(port -> new PublishedPort(port, false))
                .toList());
    if (!mapped.isEmpty()) {
      labels.put(WeftLabels.PUBLISHED_PORTS, mapped);
    }
    Optional.ofNullable(overLimit.get(endpoint.record().id()))
        .ifPresent(policies ->
            labels.put(
                WeftLabels.OVER_LIMIT, policies.length() > RecordLimits.MAX_TEXT ? "*" : policies));
  }
}
