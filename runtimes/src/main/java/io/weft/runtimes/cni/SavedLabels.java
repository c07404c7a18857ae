package io.weft.runtimes.cni;

import io.weft.node.api.ApiException;
import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.agent.query.PolicyQueries;
import io.weft.overlay.agent.query.ServiceQueries;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LabelUse;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.MetadataBudget;
import io.weft.overlay.input.InputText;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/**
 * Keeps the labels of podman containers that their endpoints lack, and adds each as soon as
 * something selects it. podman supplies them only at a start, so they are in a file per endpoint
 * for the next agent. Thread-safe.
 */
final class SavedLabels {
  private static final Logger LOG = LoggerFactory.getLogger(SavedLabels.class);

  private final Path directory;
  private final CoreClient calls;
  private final Map<String, PodmanLabels> byEndpoint = new ConcurrentHashMap<>();
  private final Map<String, String> refusals = new ConcurrentHashMap<>();
  private final AtomicBoolean queued = new AtomicBoolean();

  SavedLabels(Path directory, CoreClient calls) {
    this.directory = directory;
    this.calls = calls;
  }

  /** Runs {@code apply} with the labels that fit, or else with only the required ones. */
  <T> T fit(PodmanLabels labels, String network, Function<SortedMap<String, String>, T> apply) {
    NetworkPolicies policies = calls.policies(core -> core.policies().in(network));
    List<LabelUse> uses = calls.services(ServiceQueries::labelUses);
    var fitting =
        labels.fitting(policies, uses, calls.endpoints(core -> core.lifecycle().labelBudget()));
    var required = labels.fitting(policies, uses, new MetadataBudget.Share(0));
    try {
      return apply.apply(fitting);
    } catch (ApiException e) {
      if (required.equals(fitting)) {
        throw e;
      }
      return apply.apply(required);
    }
  }

  synchronized void save(EndpointRecord endpoint, PodmanLabels labels) {
    byEndpoint.put(endpoint.id(), labels);
    try {
      SecretFiles.write(
          Files.createDirectories(directory).resolve(endpoint.id()),
          PluginCall.JSON.writeValueAsBytes(labels));
      Set<String> live =
          calls.endpoints(EndpointQueries::localEndpoints).stream()
              .map(local -> local.record().id())
              .collect(Collectors.toSet());
      refusals.keySet().retainAll(live);
      for (String id : List.copyOf(byEndpoint.keySet())) {
        if (!live.contains(id)) {
          byEndpoint.remove(id);
          Files.deleteIfExists(directory.resolve(id));
        }
      }
    } catch (IOException e) {
      LOG.warn("event=podman-labels-not-saved cause=\"{}\"", e.toString());
    }
  }

  /** Takes what podman tells about a container after its start. A failure keeps what was known. */
  synchronized void replace(LocalEndpoint endpoint, PodmanSpec spec) {
    PodmanLabels old = byEndpoint.get(endpoint.record().id());
    if (old != null
        && old.configured() != null
        && (spec.error().isEmpty() || !old.error().isEmpty())) {
      PodmanLabels labels = PodmanLabels.of(spec, old.configured());
      save(endpoint.record(), labels);
      publish(endpoint, labels);
    }
  }

  /** Follows a change of the selectors, without blocking. */
  void selectorsChanged() {
    if (!byEndpoint.isEmpty() && queued.compareAndSet(false, true)) {
      Thread.startVirtualThread(this::publishSelected);
    }
  }

  private synchronized void publishSelected() {
    queued.set(false);
    PolicyIndex policies = calls.policies(PolicyQueries::policies);
    List<LabelUse> uses = calls.services(ServiceQueries::labelUses);
    for (LocalEndpoint endpoint : calls.endpoints(EndpointQueries::localEndpoints)) {
      PodmanLabels labels =
          byEndpoint.computeIfPresent(
              endpoint.record().id(), (_, saved) -> saved.migrated(endpoint.record().labels()));
      if (labels != null
          && !endpoint
              .record()
              .labels()
              .entrySet()
              .containsAll(
                  MetadataBudget.required(labels.all(), policies.in(endpoint.networkName()), uses)
                      .entrySet())) {
        publish(endpoint, labels);
      }
    }
  }

  private void publish(LocalEndpoint endpoint, PodmanLabels labels) {
    Metadata old = Metadata.of(endpoint.record());
    Function<SortedMap<String, String>, LocalEndpoint> relabel =
        fitting ->
            calls.await(reply ->
                new HostInput.EndpointStep(
                    new EndpointRequest.Join(
                        endpoint.owner(),
                        new Metadata(old.name(), fitting, old.aliases(), old.ports()),
                        endpoint.netns(),
                        endpoint.stage(),
                        reply)));
    try {
      var _ = fit(labels, endpoint.networkName(), relabel);
      refusals.remove(endpoint.record().id());
    } catch (ApiException e) {
      refusals.put(endpoint.record().id(), e.line());
      try {
        var _ = relabel.apply(new TreeMap<>(Map.of(PolicyLabels.UNKNOWN, "true")));
      } catch (ApiException gone) {
        LOG.debug("event=podman-labels-not-applied", gone);
      }
    }
  }

  synchronized void restore() {
    if (!Files.isDirectory(directory)) {
      return;
    }
    try (var files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        byEndpoint.put(file.getFileName().toString(), read(file));
      }
    } catch (IOException e) {
      LOG.warn("event=podman-labels-not-restored cause=\"{}\"", e.toString());
    }
  }

  private static PodmanLabels read(Path file) {
    try {
      return PluginCall.JSON.readValue(file.toFile(), PodmanLabels.class);
    } catch (JacksonException _) {
      return new PodmanLabels(new TreeMap<>(), null, file + " is damaged");
    }
  }

  void problems(Consumer<Problem> report) {
    if (byEndpoint.isEmpty()) {
      return;
    }
    PolicyIndex policies = calls.policies(PolicyQueries::policies);
    List<LabelUse> uses = calls.services(ServiceQueries::labelUses);
    for (LocalEndpoint endpoint : calls.endpoints(EndpointQueries::localEndpoints)) {
      String id = endpoint.record().id();
      String network = endpoint.networkName();
      String error =
          refusals.getOrDefault(
              id, Optional.ofNullable(byEndpoint.get(id)).map(PodmanLabels::error).orElse(""));
      if (!error.isEmpty()
          && (policies.in(network).ids().findAny().isPresent()
              || uses.stream().anyMatch(use -> use.network().equals(network)))) {
        report.accept(
            Problem.warn(
                "podman-labels",
                "the labels of container %s are not in force, so no rule, service or identity names it: %s"
                    .formatted(endpoint.record().name(), InputText.excerpt(error)),
                "remove the cause, and restart the container"));
        return;
      }
    }
  }
}
