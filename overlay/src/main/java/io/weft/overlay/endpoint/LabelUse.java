package io.weft.overlay.endpoint;

import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.overlay.registry.TrafficSplit;
import io.weft.overlay.registry.WorkloadIdentity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * The labels that a service or workload identity needs an endpoint to publish.
 *
 * @param keys the labels that it also reads from the endpoints that it selects
 */
public record LabelUse(String network, LabelSelector selector, List<String> keys) {
  /** The use of a load-balanced service. */
  public static LabelUse of(Service service) {
    TrafficSplit split = service.balancing().split();
    return new LabelUse(
        service.network(),
        service.balancing().selector(),
        split == null
            ? List.of(ServiceSpec.WEIGHT_LABEL)
            : List.of(ServiceSpec.WEIGHT_LABEL, split.label()));
  }

  public static List<LabelUse> all(
      List<Service> balancedServices, Collection<WorkloadIdentity> identities) {
    List<LabelUse> uses = new ArrayList<>();
    balancedServices.forEach(service -> uses.add(of(service)));
    for (WorkloadIdentity identity : identities) {
      uses.add(new LabelUse(identity.network(), identity.selector(), List.of()));
    }
    return uses;
  }
}
