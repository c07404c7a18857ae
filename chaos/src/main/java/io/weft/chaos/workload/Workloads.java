package io.weft.chaos.workload;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.util.List;

/** The available workloads. */
public final class Workloads {
  private static final List<Workload> ALL =
      List.of(
          new NamesWorkload(),
          new AddressesWorkload(),
          new MembersWorkload(),
          TrafficWorkload.LIGHT,
          new WatchWorkload(),
          new RotationWorkload(),
          new FeaturesWorkload(),
          TrafficWorkload.FULL);

  private Workloads() {}

  /** Every workload that a run can use. */
  public static List<Workload> all() {
    return ALL;
  }

  /**
   * Looks up a workload by name.
   *
   * @throws ApiException of kind USAGE when there is none
   */
  public static Workload named(String name) {
    return ALL.stream()
        .filter(workload -> workload.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new ApiException(
                ErrorKind.USAGE,
                "there is no workload '%s': use one of %s ('weft chaos matrix' runs several)"
                    .formatted(
                        name, String.join(", ", ALL.stream().map(Workload::name).toList()))));
  }
}
