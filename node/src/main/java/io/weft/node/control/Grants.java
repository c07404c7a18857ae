package io.weft.node.control;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.WorkerLimits;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Scope;
import io.weft.security.identity.NodeId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts between a {@link Grant} and its form in the API. */
public final class Grants {
  private Grants() {}

  public static Grant parse(@Nullable String role, @Nullable WorkerLimits limits) {
    return switch (Objects.requireNonNullElse(role, limits == null ? "admin" : "worker")) {
      case "admin" -> limited(Grant.ADMIN, limits);
      case "worker" -> limited(Grant.WORKER, limits);
      default -> throw new ApiException(ErrorKind.USAGE, "the role must be 'admin' or 'worker'");
    };
  }

  /** Replaces the parts of a grant that the limits set. */
  public static Grant limited(Grant base, @Nullable WorkerLimits limits) {
    if (limits == null) {
      return base;
    }
    Scope scope = base.scope();
    List<String> networks = Objects.requireNonNullElse(limits.networks(), scope.networks());
    Map<String, String> hostLabels =
        Objects.requireNonNullElse(limits.hostLabels(), scope.hostLabels());
    List<String> labels =
        Objects.requireNonNullElse(limits.endpointLabels(), scope.endpointLabels());
    List<String> names = Objects.requireNonNullElse(limits.endpointNames(), scope.names());
    if (Stream.of(networks, hostLabels.values(), labels, names)
        .flatMap(Collection::stream)
        .anyMatch(Objects::isNull)) {
      throw new ApiException(ErrorKind.USAGE, "a scope has a null entry; remove it");
    }
    Long absence = limits.ephemeralMillis();
    if (absence != null && absence == 0) {
      throw new ApiException(
          ErrorKind.USAGE,
          "an ephemeral host's absence cannot be zero; set one such as 10m, or omit it");
    }
    return new Grant(
        base.role(),
        Objects.requireNonNullElse(limits.maxBlocks(), base.maxBlocks()),
        new Scope(networks, hostLabels, labels, names),
        Objects.requireNonNullElse(absence, base.ephemeralMillis()));
  }

  /** A grant's limits in their API form; null for an admin. */
  public static @Nullable WorkerLimits limits(Grant grant) {
    Scope scope = grant.scope();
    return grant.isWorker()
        ? new WorkerLimits(
            grant.maxBlocks(),
            scope.networks(),
            new TreeMap<>(scope.hostLabels()),
            scope.endpointLabels(),
            scope.names(),
            grant.isEphemeral() ? grant.ephemeralMillis() : null)
        : null;
  }

  /** A host's role; null if the registry does not list the host. */
  public static @Nullable String role(RegistryView registry, NodeId id) {
    return registry.grant(id).map(grant -> grant.role().label()).orElse(null);
  }
}
