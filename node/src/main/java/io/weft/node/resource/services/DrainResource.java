package io.weft.node.resource.services;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.DrainRequest;
import io.weft.node.api.view.DrainsView;
import io.weft.node.control.CoreClient;
import io.weft.node.http.Route;
import io.weft.overlay.agent.query.HostQueries;
import io.weft.overlay.agent.services.DrainController.Progress;
import io.weft.overlay.agent.services.ServiceInput;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.input.InputText;
import io.weft.overlay.records.EndpointNames;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.Service;
import io.weft.overlay.service.Backend;
import io.weft.overlay.service.BackendState;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Drains this host's containers. */
public final class DrainResource {
  private final CoreClient calls;

  public DrainResource(CoreClient calls) {
    this.calls = calls;
  }

  @Route(
      value = "POST /v1/drains",
      summary = "Drain or restore containers of this host",
      description =
          "Needs no quorum or admin role, and does not wait. Changes nothing if it would leave only replicas that are not ready.")
  public DrainsView setDrained(DrainRequest request) {
    List<LocalEndpoint> all = calls.endpoints(core -> core.localEndpoints());
    List<LocalEndpoint> named = request.endpoints().stream().map(t -> find(all, t)).toList();
    List<EndpointRecord> endpoints =
        all.stream()
            .filter(e -> named.stream().anyMatch(e::sharesContainer))
            .map(LocalEndpoint::record)
            .toList();
    List<String> ids = endpoints.stream().map(EndpointRecord::id).toList();
    Boolean drained = request.drained();
    if (Boolean.FALSE.equals(drained)) {
      calls.registry(registry -> registry.services()).forEach(s -> checkNotDrainedIn(s, ids));
    }
    String obstacle =
        Boolean.TRUE.equals(drained) && !Boolean.TRUE.equals(request.force())
            ? calls.read(core -> unready(core, endpoints, ids)).orElse(null)
            : null;
    if (drained != null && obstacle == null) {
      var _ = calls.<Boolean>await(reply -> new ServiceInput.SetDrained(ids, drained, reply));
    }
    return calls.read(
        core -> new DrainsView(named.stream().map(e -> view(core, e.record(), obstacle)).toList()));
  }

  private static LocalEndpoint find(List<LocalEndpoint> all, String text) {
    List<EndpointRecord> records =
        EndpointNames.find(
            all.stream().map(LocalEndpoint::record).filter(e -> e.gateway() == null).toList(),
            text);
    List<LocalEndpoint> found = all.stream().filter(e -> records.contains(e.record())).toList();
    if (found.isEmpty()) {
      throw new ApiException(
          ErrorKind.NOT_FOUND_OR_FALSE,
          "this host runs no container '%s' on a Weft network; 'weft endpoints' shows each one's host"
              .formatted(InputText.excerpt(text)));
    }
    if (!found.stream().allMatch(found.getFirst()::sharesContainer)) {
      throw new ApiException(
          ErrorKind.USAGE,
          "'%s' matches several containers; use an address from 'weft endpoints'".formatted(text));
    }
    return found.getFirst();
  }

  private static void checkNotDrainedIn(Service service, List<String> ids) {
    for (String id : ids) {
      if (service.settingOf(id).drained()) {
        throw new ApiException(
            ErrorKind.REFUSED,
            "it was drained as a backend; run 'weft service undrain %s %s' on an admin"
                .formatted(service.name(), id));
      }
    }
  }

  /**
   * Why the drain must wait: a service or a shared name would be left with only replicas that are
   * not ready. Docker can report a new replica as healthy before the service has checked it.
   */
  private static Optional<String> unready(
      HostQueries core, List<EndpointRecord> endpoints, List<String> ids) {
    Stream<List<EndpointRecord>> unhealthyBackends =
        core.balancedServices().stream()
            .map(service -> core.backends(service.name()))
            .filter(all -> all.stream().anyMatch(b -> ids.contains(b.endpoint().id())))
            .filter(all ->
                all.stream()
                    .noneMatch(b -> b.state() == BackendState.HEALTHY && stays(b.endpoint(), ids)))
            .map(all -> all.stream().map(Backend::endpoint).filter(e -> stays(e, ids)).toList());
    List<EndpointRecord> others =
        core.liveEndpoints().values().stream()
            .flatMap(List::stream)
            .filter(e -> stays(e, ids))
            .toList();
    Stream<List<EndpointRecord>> unreadyReplicas =
        endpoints.stream()
            .map(own -> others.stream().filter(e -> sharesAlias(own, e)).toList())
            .filter(all -> all.stream().allMatch(e -> e.labels().containsKey(WeftLabels.STATE)));
    return Stream.concat(unhealthyBackends, unreadyReplicas)
        .flatMap(List::stream)
        .findFirst()
        .map(e ->
            "nothing is drained, because the remaining replica %s is not ready; check its health, or pass --timeout 0"
                .formatted(e.name()));
  }

  private static boolean stays(EndpointRecord endpoint, List<String> drained) {
    return !drained.contains(endpoint.id()) && !WeftLabels.isDraining(endpoint.labels());
  }

  private static boolean sharesAlias(EndpointRecord a, EndpointRecord b) {
    return a.networkId().equals(b.networkId()) && !Collections.disjoint(a.aliases(), b.aliases());
  }

  private static DrainsView.Drain view(
      HostQueries core, EndpointRecord endpoint, @Nullable String obstacle) {
    Optional<Progress> progress = core.drain(endpoint.id());
    return new DrainsView.Drain(
        endpoint.id(),
        endpoint.name(),
        progress.map(p -> p.state().label()).orElse("serving"),
        ServiceViews.clients(core, progress.map(Progress::clients).orElse(List.of())),
        progress
            .map(Progress::failure)
            .map(cause -> "cannot list connections: " + cause + "; run 'modprobe tcp_diag'")
            .orElse(obstacle));
  }
}
