package io.weft.chaos.scenario;

import io.weft.chaos.underlay.Impairment;
import io.weft.chaos.underlay.Shim;
import io.weft.simulator.scenario.Cuts;
import io.weft.simulator.scenario.Effect;
import io.weft.simulator.scenario.FaultSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Applies the sum of a scenario's active network faults to its lab. */
final class NetworkFaults {
  /** How long a reordered packet, or a duplicate, may lag. */
  private static final int LAG_MILLIS = 20;

  private final ScenarioLab lab;
  private final SplittableRandom random;
  private final List<FaultSpec> cuts = new ArrayList<>();
  private final List<FaultSpec> losses = new ArrayList<>();

  NetworkFaults(ScenarioLab lab) {
    this.lab = lab;
    random = new SplittableRandom(lab.scenario().seed());
    if (lab.scenario().network().loss() > 0) {
      lab.numbers().forEach(this::applyLoss);
    }
  }

  static boolean isOneWay(FaultSpec fault) {
    return fault.effect() instanceof Effect.Partition partition && partition.oneWay();
  }

  /** The protocol that a cut is limited to; null for all. */
  static @Nullable String protocol(FaultSpec fault) {
    return fault.effect() instanceof Effect.Block block
        ? block.protocol().name().toLowerCase(Locale.ROOT)
        : null;
  }

  /** Injects a fault, and returns what removes it; empty if it is not a network fault. */
  Optional<Runnable> inject(FaultSpec fault) {
    return Optional.ofNullable(
        switch (fault.effect()) {
          case Effect.Loss _ -> lose(fault);
          // A shim delays only inbound packets, so it adds the whole round trip there.
          case Effect.Delay f -> shim(fault, Impairment.DELAY, (int) (2 * f.byMillis()), 1);
          case Effect.Duplicate f -> shim(fault, Impairment.DUPLICATE, LAG_MILLIS, f.rate());
          case Effect.Reorder f -> shim(fault, Impairment.REORDER, LAG_MILLIS, f.rate());
          default -> fault.kind().cuts() ? cut(fault) : null;
        });
  }

  private Runnable cut(FaultSpec fault) {
    applyCuts(Stream.concat(cuts.stream(), Stream.of(fault)).toList());
    cuts.add(fault);
    return () -> {
      cuts.remove(fault);
      applyCuts(cuts);
    };
  }

  private void applyCuts(List<FaultSpec> active) {
    BiPredicate<Integer, Integer> cut =
        active.stream()
            .map(fault -> Cuts.of(fault, lab.scenario().hosts()))
            .reduce((_, _) -> false, BiPredicate::or);
    List<Integer> hosts = lab.numbers();
    List<Integer> senders =
        hosts.stream()
            .filter(from -> hosts.stream().anyMatch(to -> !to.equals(from) && cut.test(from, to)))
            .toList();
    if (senders.isEmpty()) {
      lab.cluster().healCuts();
    } else if (isOneWay(active.getFirst())) {
      List<Integer> receivers = hosts.stream().filter(host -> !senders.contains(host)).toList();
      lab.cluster().partition(List.of(lab.names(senders), lab.names(receivers)), true, null);
    } else {
      lab.cluster().partition(groups(cut), false, protocol(active.getFirst()));
    }
  }

  /**
   * Expresses a symmetric cut as partition groups: one for each connected pair and each isolated
   * host.
   */
  private List<List<String>> groups(BiPredicate<Integer, Integer> cut) {
    List<List<String>> groups = new ArrayList<>();
    for (int host : lab.numbers()) {
      List<Integer> peers =
          lab.numbers().stream().filter(peer -> peer != host && !cut.test(host, peer)).toList();
      if (peers.isEmpty()) {
        groups.add(List.of(lab.name(host)));
      }
      peers.stream()
          .filter(peer -> peer > host)
          .forEach(peer -> groups.add(lab.names(List.of(host, peer))));
    }
    return groups;
  }

  private Runnable lose(FaultSpec fault) {
    losses.add(fault);
    fault.hosts().forEach(this::applyLoss);
    return () -> {
      losses.remove(fault);
      fault.hosts().forEach(this::applyLoss);
    };
  }

  private void applyLoss(int host) {
    // The network's own loss is per path, and a packet meets the lab's at both ends.
    double passes = Math.sqrt(1 - lab.scenario().network().loss());
    for (FaultSpec fault : losses) {
      if (fault.effect() instanceof Effect.Loss loss && fault.hosts().contains(host)) {
        passes *= 1 - loss.rate();
      }
    }
    lab.cluster().setLoss(lab.name(host), 100 * (1 - passes));
  }

  private Runnable shim(FaultSpec fault, Impairment impairment, int millis, double rate) {
    List<Shim> shims =
        lab.names(fault.hosts()).stream()
            .map(host ->
                new Shim(lab.cluster().network(host), impairment, millis, rate, random.split()))
            .toList();
    return () -> Shim.closeAll(shims);
  }
}
