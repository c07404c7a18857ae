package io.weft.node.resource.manifests;

import io.weft.overlay.format.Manifest;
import io.weft.overlay.format.Resource;
import io.weft.overlay.manifest.Difference;
import io.weft.overlay.manifest.Inventory;
import io.weft.overlay.registry.DeclaredRoute;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.ResourceId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The consequences of a valid manifest that its differences do not show. */
record Warnings(Manifest manifest, Inventory cluster, List<Difference> differences) {
  /** Files that share an owner but are applied one by one would each list all the others. */
  private static final int MAX_UNPRUNED = 20;

  /** The resources on the manifest's networks that have no owner after it is applied. */
  List<ResourceId> unmanaged(String owner) {
    Set<ResourceId> adopted =
        differences.stream()
            .filter(Difference::adopts)
            .map(Difference::id)
            .collect(Collectors.toSet());
    return cluster.unmanaged(manifest.resources(), owner).stream()
        .filter(id -> !adopted.contains(id))
        .toList();
  }

  List<String> list(String owner, Set<String> hostNames, List<ResourceId> unmanaged) {
    Set<String> named = new HashSet<>(hostNames);
    List<String> warnings = new ArrayList<>(manifest.warnings());
    for (Resource resource : manifest.resources()) {
      ResourceId id = resource.id();
      String current = cluster.owners().getOrDefault(id, owner);
      if (!current.equals(owner)) {
        warnings.add(
            "%s%s belongs to --owner %s, which can prune it; to keep one, declare it under another name"
                .formatted(manifest.prefix(id), id, current));
      }
      if (resource instanceof Resource.OfRoute(DeclaredRoute route) && named.add(route.host())) {
        warnings.add(
            "%sthere is no host '%s'; its routes take effect when it joins"
                .formatted(manifest.prefix(id), route.host()));
      }
    }
    Set<String> audited =
        manifest.resources().stream()
            .filter(
                resource -> resource instanceof Resource.OfPolicy(Policy policy) && policy.audit())
            .map(Resource::network)
            .collect(Collectors.toSet());
    Set<String> optedOut = new HashSet<>();
    for (Difference difference : differences) {
      if (difference.changes(NetworkSetting.DOCKER_INTERFACES)) {
        warnings.add(
            difference.id() + ": docker-interfaces applies to each container when it next starts");
      }
      if (difference.after() instanceof Resource.OfNetwork network && !network.optsIn()) {
        optedOut.add(network.network());
      } else if (difference.after() == null
          && difference.before() instanceof Resource.OfPolicy(Policy old)
          && !old.audit()
          && audited.contains(old.network())) {
        warnings.add(
            "pruning "
                + difference.id()
                + " lifts its enforcement; an audited policy denies nothing");
      }
    }
    labelServices(optedOut)
        .forEach(id ->
            warnings.add(id + " comes from labels, so turning label-services off removes it"));
    warnUnpruned(owner, warnings);
    warnUnmanaged(unmanaged, warnings);
    return warnings;
  }

  private void warnUnpruned(String owner, List<String> warnings) {
    Set<ResourceId> changed = differences.stream().map(Difference::id).collect(Collectors.toSet());
    List<ResourceId> left =
        cluster.owners().entrySet().stream()
            .filter(entry -> entry.getValue().equals(owner))
            .map(Map.Entry::getKey)
            .filter(id -> !manifest.declares(id) && !changed.contains(id))
            .sorted()
            .toList();
    if (!left.isEmpty()) {
      warnings.add(
          "no file declares %s%s, which %s in force from an earlier apply; --prune removes %s"
              .formatted(
                  left.stream()
                      .limit(MAX_UNPRUNED)
                      .map(ResourceId::toString)
                      .collect(Collectors.joining(", ")),
                  left.size() > MAX_UNPRUNED
                      ? " and " + (left.size() - MAX_UNPRUNED) + " more"
                      : "",
                  left.size() == 1 ? "stays" : "stay",
                  left.size() == 1 ? "it" : "them"));
    }
  }

  private void warnUnmanaged(List<ResourceId> unmanaged, List<String> warnings) {
    List<ResourceId> declared = new ArrayList<>();
    for (ResourceId id : unmanaged) {
      if (manifest.declares(id)) {
        declared.add(id);
      } else if (id.kind() != ResourceId.Kind.NETWORK) {
        warnings.add(
            "%s is unmanaged: it is in no file and stays in force; declare it and apply with --adopt, or use 'weft %s %s'"
                .formatted(
                    id, id.kind().text(), id.kind() == ResourceId.Kind.ROUTE ? "withdraw" : "rm"));
      }
    }
    if (!declared.isEmpty()) {
      warnings.add(
          "--prune will never remove %s%s, which apply did not create; apply with --adopt"
              .formatted(
                  declared.getFirst(),
                  declared.size() > 1 ? " and " + (declared.size() - 1) + " more" : ""));
    }
  }

  private Stream<ResourceId> labelServices(Set<String> networks) {
    return cluster.services().stream()
        .filter(service -> networks.contains(service.network()))
        .map(service -> ResourceId.service(service.name()))
        .filter(id -> ResourceId.LABELS.equals(cluster.owners().get(id)));
  }
}
