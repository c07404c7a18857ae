package io.weft.simulator.whatif;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The impact of a loss on the surviving hosts. Lists hold only failures, worst first.
 *
 * @param quorum until any host commits a registry write; null if undisturbed
 * @param writes the same for each host
 * @param pairsProbed how many pairs of survivors were probed
 */
public record Impact(
    @Nullable Outage quorum,
    List<Outage> writes,
    int pairsProbed,
    List<Outage> pairs,
    List<ServiceImpact> services) {
  /**
   * A service for which some or all new connections fail.
   *
   * @param backendHostsLeft if 0, {@code clients} is one outage of the whole cluster
   */
  public record ServiceImpact(
      String name, int backendHostsLeft, int clientsProbed, List<Outage> clients) {
    public Outage worst() {
      return clients.getFirst();
    }
  }

  static final Comparator<Impact> WORST_FIRST =
      Comparator.comparingLong(
              (Impact impact) -> permanent(impact.services.stream().map(ServiceImpact::worst)))
          .thenComparingLong(impact -> permanent(impact.pairs.stream()))
          .thenComparing(Impact::losesQuorum)
          .thenComparingLong(impact -> permanent(impact.writes.stream()))
          .thenComparingDouble(
              impact -> impact.outages().mapToDouble(Outage::seconds).max().orElse(0))
          .reversed();

  static long permanent(Stream<Outage> outages) {
    return outages.filter(Outage::permanent).count();
  }

  public boolean losesQuorum() {
    return quorum != null && quorum.permanent();
  }

  public Stream<Outage> outages() {
    return Stream.of(
            Stream.ofNullable(quorum),
            writes.stream(),
            pairs.stream(),
            services.stream().flatMap(service -> service.clients().stream()))
        .flatMap(each -> each);
  }
}
