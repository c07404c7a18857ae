package io.weft.overlay.manifest;

import io.weft.overlay.format.Resource;
import io.weft.overlay.registry.DeclaredRoute;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.overlay.registry.machine.Restoration;
import io.weft.overlay.registry.services.ServiceCommands.CreateService;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a restore changes.
 *
 * @param opens the changes that may admit traffic or grant an identity
 * @param notes what the restore removes, or does not bring back
 */
public record RestorePreview(List<Difference> differences, List<String> opens, List<String> notes) {
  public static RestorePreview of(
      RegistryView present, RegistryView backup, RegistryView restored) {
    List<Difference> differences =
        Difference.between(Inventory.ofSaved(present), Inventory.ofSaved(restored));
    RestorePreview preview = new RestorePreview(differences, new ArrayList<>(), new ArrayList<>());
    for (Difference difference : differences) {
      opening(difference).ifPresent(effect -> preview.opens.add(difference.id() + " " + effect));
    }
    restored.identities().values().forEach(identity -> preview.add(identity, present, restored));
    preview.addLosses(present, backup, restored);
    return preview;
  }

  private static Optional<String> opening(Difference difference) {
    Resource before = difference.before();
    Resource after = difference.after();
    if (difference.id().kind() == ResourceId.Kind.POLICY) {
      return opening(enforced(before), enforced(after));
    }
    return Optional.ofNullable(
        switch (after) {
          case Resource.OfNetwork network when before instanceof Resource.OfNetwork old ->
              old.settings().kind() == NetworkKind.INTERNAL
                      && network.settings().kind() != NetworkKind.INTERNAL
                  ? "is no longer internal"
                  : network.optsIn() && !old.optsIn() ? "lets labels define services" : null;
          case Resource.OfService(CreateService service)
              when service.spec() != null && service.spec().publishes() ->
              "publishes ports on the hosts";
          case Resource.OfRoute(DeclaredRoute route) ->
              "connects the subnet through any host named " + route.host();
          case null, default -> null;
        });
  }

  private static @Nullable Policy enforced(@Nullable Resource resource) {
    return resource instanceof Resource.OfPolicy(Policy policy)
            && !policy.audit()
            && !policy.directions().isEmpty()
        ? policy
        : null;
  }

  private static Optional<String> opening(@Nullable Policy before, @Nullable Policy after) {
    if (after == null) {
      return Optional.ofNullable(before).map(_ -> "is no longer enforced");
    }
    List<String> effects = new ArrayList<>();
    Policy same = before != null && before.select().equals(after.select()) ? before : null;
    if (before != null && same == null) {
      effects.add("selects other endpoints");
    }
    for (PolicyDirection direction : PolicyDirection.values()) {
      String name = direction.name().toLowerCase(Locale.ROOT);
      if (before != null
          && before.directions().containsKey(direction)
          && !after.directions().containsKey(direction)) {
        effects.add("no longer isolates " + name);
      }
      after.rules(direction).stream()
          .filter(rule -> same == null || !same.rules(direction).contains(rule))
          .forEach(rule ->
              effects.add(
                  "allows %s with %s (ports: %s)"
                      .formatted(name, rule.peersText(), rule.portsText())));
    }
    return Optional.of(String.join("; ", effects)).filter(text -> !text.isEmpty());
  }

  /** Compares the hosts too, which a manifest only names. */
  private void add(WorkloadIdentity identity, RegistryView present, RegistryView restored) {
    WorkloadIdentity old = present.identities().get(identity.name());
    boolean sameEndpoints =
        old != null
            && old.network().equals(identity.network())
            && old.selector().equals(identity.selector())
            && Objects.equals(old.files(), identity.files());
    for (String name : identity.hosts()) {
      NodeId pin = identity.pins().get(name);
      if (pin == null ? !name.equals(WorkloadIdentity.ADMINS) : !restored.active(pin)) {
        notes.add(
            "%s is not issued on %s, because that host is not a member; once its successor is, run 'weft identity create --replace'"
                .formatted(identity.id(), name));
      } else if (old == null
          || !sameEndpoints
          || !old.hosts().contains(name)
          || !Objects.equals(pin, old.pins().get(name))) {
        opens.add(
            "%s is issued to %s on %s"
                .formatted(
                    identity.id(),
                    identity.selector(),
                    pin == null
                        ? "every admin"
                        : "%s (%s)"
                            .formatted(
                                restored.host(pin).map(Host::name).orElse(name), pin.shortForm())));
      }
    }
  }

  private void addLosses(RegistryView present, RegistryView backup, RegistryView restored) {
    present.networks().stream()
        .filter(network -> restored.networkById(network.id()).isEmpty())
        .forEach(network ->
            notes.add(
                "network %s (%s) is removed; any containers on it keep running, but no new one can join"
                    .formatted(network.name(), network.subnet())));
    Set<String> services =
        restored.services().stream().map(Service::name).collect(Collectors.toSet());
    backup.services().stream()
        .filter(service -> !services.contains(service.name()))
        .forEach(service ->
            notes.add(
                "service %s is not restored, because its address or port is taken"
                    .formatted(service.name())));
    if (!Restoration.isForeign(restored, backup)) {
      restored.hosts().stream()
          .filter(host -> restored.isAdmin(host.id()) && !backup.isAdmin(host.id()))
          .forEach(host ->
              notes.add(
                  "host %s became an admin after the backup, and stays one"
                      .formatted(host.name())));
    }
    if (!backup.voterPolicy().pinned().isEmpty() && restored.voterPolicy().pinned().isEmpty()) {
      notes.add(
          "the voters were pinned in the backup, but are not now; pin them with 'weft voters set'");
    }
    if (!backup.cluster().equals(restored.cluster()) && !backup.identities().isEmpty()) {
      notes.add(
          "SPIFFE IDs begin with %s instead of %s, because the cluster has another name"
              .formatted(
                  WorkloadIdentity.trustDomain(restored.cluster()),
                  WorkloadIdentity.trustDomain(backup.cluster())));
    }
  }
}
