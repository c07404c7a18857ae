package io.weft.simulator.shrink;

import io.weft.simulator.scenario.FeatureWork;
import io.weft.simulator.scenario.Work;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Shrinks workload steps. */
final class WorkloadShrinker {
  /** The longest request interval to try, since longer ones simplify nothing further. */
  private static final long RAREST_MILLIS = 30_000;

  private WorkloadShrinker() {}

  /** Variants that are each smaller in one way, largest reduction first. */
  static List<Work> of(Work work) {
    List<Work> less = new ArrayList<>();
    switch (work) {
      case Work.Attach w when w.perHost() > 1 -> less.add(w.placed(1, w.hosts()));
      case Work.Attach w when w.dns() ->
          less.add(new Work.Attach(w.atMillis(), w.network(), 1, w.hosts(), w.labels(), false));
      case Work.CreateService w when !w.balancing().equals(Work.Balancing.DEFAULT) ->
          less.add(new Work.CreateService(w.atMillis(), w.name(), w.network(), w.select()));
      case FeatureWork.ApplyPolicy w -> {
        if (w.ingress() != null && w.egress() != null) {
          less.add(w.with(w.ingress(), null));
          less.add(w.with(null, w.egress()));
        }
        withoutOne(w.ingress()).forEach(rules -> less.add(w.with(rules, w.egress())));
        withoutOne(w.egress()).forEach(rules -> less.add(w.with(w.ingress(), rules)));
      }
      case Work.Contend w -> {
        if (w.ballast() > 0) {
          less.add(contend(w, w.everyMillis(), w.networks(), w.users(), 0));
        }
        if (w.users() > 1) {
          less.add(contend(w, w.everyMillis(), w.networks(), w.users() / 2, w.ballast()));
          less.add(contend(w, w.everyMillis(), w.networks(), w.users() - 1, w.ballast()));
        }
        if (w.networks() > 1) {
          less.add(contend(w, w.everyMillis(), 1, w.users(), w.ballast()));
        }
        long rarer = w.everyMillis() * 2;
        if (rarer <= Math.min(RAREST_MILLIS, w.untilMillis())) {
          less.add(contend(w, rarer, w.networks(), w.users(), w.ballast()));
        }
      }
      case Work.Move w when w.addresses() > 1 ->
          less.add(new Work.Move(w.atMillis(), w.everyMillis(), w.untilMillis(), w.network(), 1));
      case Work.Attach _, Work.Churn _, Work.CreateNetwork _, Work.Move _, Work.Write _ -> {}
      case Work.RemoveNetwork _, Work.RotateGossipKey _, Work.RotateTunnelKeys _ -> {}
      case Work.RemoveHost _, Work.SetVoters _, Work.Traffic _, FeatureWork _ -> {}
    }
    return less;
  }

  private static <T> Stream<List<T>> withoutOne(@Nullable List<T> items) {
    return items == null
        ? Stream.of()
        : items.stream().map(gone -> items.stream().filter(item -> !item.equals(gone)).toList());
  }

  private static Work contend(Work.Contend w, long every, int networks, int users, int ballast) {
    return new Work.Contend(w.atMillis(), every, w.untilMillis(), networks, users, ballast);
  }
}
