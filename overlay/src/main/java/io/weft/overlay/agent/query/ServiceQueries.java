package io.weft.overlay.agent.query;

import io.weft.overlay.agent.labels.LabelIndex;
import io.weft.overlay.agent.names.NameController;
import io.weft.overlay.agent.services.DrainController;
import io.weft.overlay.agent.services.ServiceController;
import io.weft.overlay.endpoint.LabelUse;
import io.weft.overlay.labels.Labelled;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.LabelGroup;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.Service;
import io.weft.overlay.service.Backend;
import io.weft.overlay.service.Connections;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.ServiceNetwork;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Load-balanced services, and discovery by label or name. */
public interface ServiceQueries extends EndpointQueries {
  default List<Service> balancedServices() {
    return source().get(ServiceController.class).services();
  }

  /** The labels that services and workload identities depend on. */
  default List<LabelUse> labelUses() {
    return LabelUse.all(balancedServices(), registry().identities().values());
  }

  default List<Backend> backends(String service) {
    return source().get(ServiceController.class).backends(service);
  }

  /** The clients that are still connected to a drained backend. */
  default List<Connections.Client> clients(Backend backend) {
    return source()
        .get(ServiceController.class)
        .healthOf(backend.host(), backend.endpoint().id())
        .clients();
  }

  /** The progress of a local endpoint's drain; empty if it is in service. */
  default Optional<DrainController.Progress> drain(String endpointId) {
    return source().get(DrainController.class).progress(endpointId);
  }

  default List<ServiceNetwork> plannedServices() {
    return source().get(ServiceController.class).planned();
  }

  default long serviceRevision() {
    return source().get(ServiceController.class).revision();
  }

  /** The live endpoints, and those of failed members whose data plane responds. */
  default ClusterEndpoints resolvableEndpoints() {
    return source().get(NameController.class).resolvable();
  }

  default long nameRevision() {
    return source().get(NameController.class).revision();
  }

  default List<Labelled> labelledEndpoints(LabelGroup... groups) {
    return source().get(LabelIndex.class).with(groups);
  }

  default boolean isCatchingUp() {
    return source().get(LabelIndex.class).isCatchingUp();
  }

  /** The first matching host whose records have not all arrived. */
  default Optional<Host> awaitedHost(Predicate<NodeId> hosts) {
    return source().get(LabelIndex.class).awaited(hosts);
  }
}
