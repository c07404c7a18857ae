package io.weft.runtimes.cni;

import io.weft.node.control.CoreClient;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.agent.query.PolicyQueries;
import io.weft.overlay.agent.query.ServiceQueries;
import io.weft.overlay.endpoint.LabelUse;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.input.InputText;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.PolicyIndex;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports podman containers whose labels matter but are not in force. podman supplies them only
 * when a container starts, so they are kept in a file per endpoint for the next agent. Thread-safe.
 */
final class UnpublishedLabels {
  private static final Logger LOG = LoggerFactory.getLogger(UnpublishedLabels.class);
  private static final String PROBLEM = "podman-labels";

  private final Path directory;
  private final CoreClient calls;
  private final Map<String, PodmanLabels> byEndpoint = new ConcurrentHashMap<>();

  UnpublishedLabels(Path directory, CoreClient calls) {
    this.directory = directory;
    this.calls = calls;
  }

  synchronized void add(EndpointRecord endpoint, PodmanLabels labels) {
    if (labels.error().isEmpty()
        && endpoint.labels().entrySet().containsAll(labels.all().entrySet())) {
      return;
    }
    byEndpoint.put(endpoint.id(), labels);
    try {
      Files.createDirectories(directory);
      PluginCall.JSON.writeValue(directory.resolve(endpoint.id()).toFile(), labels);
      prune();
    } catch (IOException e) {
      LOG.warn("event=podman-labels-not-saved cause=\"{}\"", e.toString());
    }
  }

  private void prune() throws IOException {
    Set<String> live =
        calls.endpoints(EndpointQueries::localEndpoints).stream()
            .map(endpoint -> endpoint.record().id())
            .collect(Collectors.toSet());
    for (String id : List.copyOf(byEndpoint.keySet())) {
      if (!live.contains(id)) {
        byEndpoint.remove(id);
        Files.deleteIfExists(directory.resolve(id));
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
    } catch (IOException _) {
      return new PodmanLabels(PodmanLabels.NONE.all(), false, file + " is damaged", false);
    }
  }

  void problems(Consumer<Problem> report) {
    if (byEndpoint.isEmpty()) {
      return;
    }
    PolicyIndex policies = calls.policies(PolicyQueries::policies);
    List<LabelUse> uses = calls.services(ServiceQueries::labelUses);
    calls.endpoints(EndpointQueries::localEndpoints).stream()
        .flatMap(endpoint -> problem(endpoint, policies, uses).stream())
        .findFirst()
        .ifPresent(report);
  }

  private Optional<Problem> problem(
      LocalEndpoint endpoint, PolicyIndex policies, List<LabelUse> uses) {
    EndpointRecord record = endpoint.record();
    PodmanLabels labels = byEndpoint.get(record.id());
    if (labels == null) {
      return Optional.empty();
    }
    String network = endpoint.networkName();
    List<LabelUse> local = uses.stream().filter(use -> use.network().equals(network)).toList();
    if (!labels.error().isEmpty()) {
      if (local.isEmpty() && policies.in(network).ids().findAny().isEmpty()) {
        return Optional.empty();
      }
      return Optional.of(
          Problem.warn(
              PROBLEM,
              InputText.excerpt(
                  "cannot read the labels of container %s, so a policy, service or identity may miss it: %s"
                      .formatted(record.name(), labels.error())),
              PodmanLabels.REMEDY));
    }
    return labels
        .missed(record.labels(), policies.in(network), local)
        .map(
            key ->
                Problem.warn(
                    PROBLEM,
                    "label %s of container %s is not in force, although a policy, service, identity or limit depends on it"
                        .formatted(InputText.excerpt(key), record.name()),
                    labels.count()
                        ? "restart the container; it had more labels than fit when it started"
                        : "recreate its podman network, or add \"labels\": true to its CNI configuration, and restart it; labels=false keeps ignoring labels"));
  }
}
