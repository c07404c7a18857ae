package io.weft.runtimes.docker.agent;

import io.weft.linux.ip.IpAddress;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.query.ClusterQueries;
import io.weft.overlay.agent.query.HostQueries;
import io.weft.overlay.agent.query.ServiceQueries;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LifecycleView;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Service;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.attach.RouteLimit;
import io.weft.vxlan.desired.LocalPort;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;

/**
 * The agent's operations that the Docker driver uses. Refusals are thrown as {@link ApiException}.
 */
public interface ControlPlane {
  /** Reads the core between two steps. */
  <T> T read(Function<HostQueries, T> question);

  /** Queues an input; inputs are taken in order. */
  <T> CompletableFuture<T> ask(Function<Reply<T>, HostInput> input);

  /** Brings the replica up to date; false without a quorum. */
  boolean confirm();

  /** Removes a network that has no endpoints. */
  void removeNetwork(String name);

  /** Installs a closed filter in an endpoint's namespace, and waits for it. */
  void shutPort(LocalPort port);

  /** Lowers the MTU of a container's default route, and waits for it. */
  void limitRoute(RouteLimit limit);

  /** Extends bandwidth limits to the interfaces that containers have now, and waits for it. */
  void limitNewLinks();

  /** Emits an event. */
  void event(String type, String subject, String cause);

  /** Reads this host's endpoints between two steps. */
  default <T> T endpoints(Function<LifecycleView, T> question) {
    return read(core -> question.apply(core.lifecycle()));
  }

  /** Reads the replica between two steps. */
  default <T> T registry(Function<RegistryView, T> question) {
    return read(core -> question.apply(core.registry()));
  }

  /** This host's ID. */
  default NodeId self() {
    return read(core -> core.self().id());
  }

  /** The members' underlay addresses. */
  default List<IpAddress> hostAddresses() {
    return read(ClusterQueries::members).stream().map(m -> IpAddress.of(m.address().ip())).toList();
  }

  /** The policies of an endpoint's network. */
  default NetworkPolicies policiesOf(EndpointRecord record) {
    return read(core ->
        core.registry()
            .networkById(record.networkId())
            .map(network -> core.policies().in(network.name()))
            .orElse(NetworkPolicies.NONE));
  }

  /** The load-balanced services. */
  default List<Service> balancedServices() {
    return read(ServiceQueries::balancedServices);
  }

  /** Queues one step of an endpoint's lifecycle. */
  default <T> CompletableFuture<T> step(Function<Reply<T>, EndpointRequest> request) {
    return ask(reply -> new HostInput.EndpointStep(request.apply(reply)));
  }

  /** Releases what the owner holds, if anything. */
  default void release(Owner owner, boolean orphaned) {
    await(this.<Boolean>step(reply -> new EndpointRequest.Release(owner, orphaned, reply)));
  }

  /** This host's endpoints of one runtime, in every stage. */
  default List<LocalEndpoint> ownedBy(Owner.Kind runtime) {
    return endpoints(LifecycleView::known).stream()
        .filter(e -> e.owner().runtime() == runtime)
        .toList();
  }

  /** Waits for the core's response. */
  static <T> T await(CompletableFuture<T> response) {
    try {
      return response.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(ErrorKind.REFUSED, "the agent is stopping", e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof ApiException refusal ? refusal : new IllegalStateException(e);
    }
  }
}
