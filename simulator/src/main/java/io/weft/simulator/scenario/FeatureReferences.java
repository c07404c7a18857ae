package io.weft.simulator.scenario;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.TrafficSplit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Checks the references from a {@link FeatureWork} to the rest of its workload. */
public final class FeatureReferences {
  private FeatureReferences() {}

  /** The workload without the steps that a scenario file could not have. */
  public static List<Work> withoutDefects(List<Work> workload) {
    return workload.stream()
        .filter(w -> !(w instanceof FeatureWork step && defect(step, workload).isPresent()))
        .toList();
  }

  /** Why the step can have no effect, and the remedy. */
  static Optional<String> defect(FeatureWork step, List<Work> workload) {
    Stream<Work> siblings =
        workload.stream()
            .filter(w -> w instanceof FeatureWork f && f.network().equals(step.network()));
    return switch (step) {
      case FeatureWork.RemoveService remove -> requireService(remove.name(), siblings);
      case FeatureWork.DrainBackends drain -> requireService(drain.name(), siblings);
      case FeatureWork.SplitService split -> splitDefect(split, siblings);
      case FeatureWork.RemovePolicy remove ->
          require(
              siblings.anyMatch(
                  w -> w instanceof FeatureWork.ApplyPolicy p && p.name().equals(remove.name())),
              "applyPolicy",
              remove.name());
      case FeatureWork.DeclareIdentity identity -> identityDefect(identity);
      case FeatureWork.RemoveIdentity remove ->
          require(
              siblings.anyMatch(w ->
                  w instanceof FeatureWork.DeclareIdentity i && i.name().equals(remove.name())),
              "declareIdentity",
              remove.name());
      case FeatureWork.Resolve _, FeatureWork.FlushRuleset _ ->
          require(
              siblings.anyMatch(FeatureWork.ApplyPolicy.class::isInstance),
              "applyPolicy",
              step.key());
      case FeatureWork.WithdrawRoute remove ->
          require(
              siblings.anyMatch(w ->
                  w instanceof FeatureWork.AdvertiseRoute r && r.subnet().equals(remove.subnet())),
              "advertiseRoute",
              remove.subnet());
      case FeatureWork.AdvertiseRoute route -> overlap(route.subnet(), workload);
      case FeatureWork.DeclareRoute route -> overlap(route.subnet(), workload);
      case Work.CreateService _, FeatureWork.ApplyPolicy _, FeatureWork.FailBackends _ ->
          Optional.empty();
      case FeatureWork.DnsRecord _, FeatureWork.LimitBandwidth _ -> Optional.empty();
    };
  }

  private static Optional<String> identityDefect(FeatureWork.DeclareIdentity step) {
    try {
      var _ = step.on(List.of());
      return Optional.empty();
    } catch (IllegalArgumentException e) {
      return Optional.ofNullable(e.getMessage());
    }
  }

  private static Optional<String> requireService(String name, Stream<Work> siblings) {
    return require(
        siblings.anyMatch(w -> w instanceof Work.CreateService s && s.name().equals(name)),
        "createService",
        name);
  }

  private static Optional<String> overlap(String routed, List<Work> workload) {
    return workload.stream()
        .flatMap(FeatureReferences::subnets)
        .filter(subnet -> IpPrefix.parseSubnet(subnet).overlaps(IpPrefix.parseSubnet(routed)))
        .findFirst()
        .map(subnet ->
            "%s overlaps the network %s; advertise a subnet outside it".formatted(routed, subnet));
  }

  private static Optional<String> splitDefect(
      FeatureWork.SplitService step, Stream<Work> siblings) {
    try {
      String label = TrafficSplit.parse(step.split()).label();
      List<Work.CreateService> services =
          siblings
              .flatMap(w ->
                  w instanceof Work.CreateService s && s.name().equals(step.name())
                      ? Stream.of(s)
                      : Stream.empty())
              .toList();
      return label.equals("sim") || services.stream().anyMatch(s -> s.select().containsKey(label))
          ? Optional.of("the service selects by '%s'; split by another label".formatted(label))
          : require(!services.isEmpty(), "createService", step.name());
    } catch (IllegalArgumentException e) {
      return Optional.ofNullable(e.getMessage());
    }
  }

  private static Optional<String> require(boolean found, String kind, String name) {
    return found
        ? Optional.empty()
        : Optional.of("this network has no %s step for '%s'; add one".formatted(kind, name));
  }

  private static Stream<String> subnets(Work work) {
    return switch (work) {
      case Work.CreateNetwork network -> Stream.of(network.subnet());
      case Work.Contend _ -> Stream.of(Work.Contend.SUBNETS);
      default -> Stream.of();
    };
  }
}
