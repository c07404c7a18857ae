package io.weft.simulator.whatif;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The wording that the table and the HTML report share. */
public final class Summaries {
  private static final int MAX_NAMES = 7;
  private static final int MAX_SERVICES = 2;

  private Summaries() {}

  public static String headline(Analysis analysis) {
    long unknown = analysis.count(Prediction.UNKNOWN);
    return "Losses that leave something down: %d of %d%s."
        .formatted(
            analysis.count(Prediction.OUTAGE),
            analysis.predictions().size() - unknown,
            unknown == 0 ? "" : "; " + unknown + " more could not be simulated");
  }

  public static String cluster(Baseline baseline) {
    return "%s, %s; voters: %s (leader %s); relays: %s"
        .formatted(
            count(baseline.hosts().size(), "host"),
            count(baseline.services().size(), "service"),
            names(baseline.voters()),
            baseline.leader(),
            names(baseline.relays()));
  }

  public static String legend(Analysis analysis) {
    return "Times are the longest interruption on a surviving host. LOST: still down after %d s."
        .formatted(analysis.observedSeconds());
  }

  /** The cells for quorum, host pairs and services. */
  public static List<String> cells(Prediction row) {
    Impact impact = row.impact();
    return impact == null
        ? List.of("?", "?", "?")
        : List.of(quorum(impact), pairs(impact), services(impact));
  }

  private static String quorum(Impact impact) {
    if (impact.losesQuorum()) {
      return "LOST";
    }
    long cutOff = Impact.permanent(impact.writes().stream());
    if (cutOff > 0) {
      return "LOST on " + count(cutOff, "host");
    }
    return impact.writes().isEmpty()
        ? "ok"
        : impact.writes().getFirst().duration()
            + (impact.quorum() == null ? " on " + count(impact.writes().size(), "host") : "");
  }

  private static String pairs(Impact impact) {
    if (impact.pairs().isEmpty()) {
      return impact.pairsProbed() == 0 ? "-" : "ok";
    }
    long lost = Impact.permanent(impact.pairs().stream());
    return "%s for %d of %d"
        .formatted(
            impact.pairs().getFirst().duration(),
            lost > 0 ? lost : impact.pairs().size(),
            impact.pairsProbed());
  }

  private static String services(Impact impact) {
    return impact.services().isEmpty()
        ? "ok"
        : shortened(impact.services().stream().map(Summaries::service).toList(), MAX_SERVICES);
  }

  private static String service(Impact.ServiceImpact service) {
    long lost = Impact.permanent(service.clients().stream());
    boolean partly = service.backendHostsLeft() > 0 && lost > 0;
    return service.name()
        + " "
        + service.worst().duration()
        + (partly ? " on " + count(lost, "host") : "");
  }

  /** Explains each lasting outage in one sentence. */
  public static List<String> causes(Baseline baseline, Prediction row) {
    Impact impact = row.impact();
    if (impact == null) {
      return List.of("Not simulated: " + row.error() + ".");
    }
    if (row.loss().hosts().containsAll(baseline.hosts())) {
      return List.of("No host is left.");
    }
    List<String> lines = new ArrayList<>();
    if (impact.losesQuorum()) {
      long left =
          baseline.voters().stream()
              .filter(
                  voter -> baseline.hosts().contains(voter) && !row.loss().hosts().contains(voter))
              .count();
      lines.add(
          "No quorum: %d of %s left%s."
              .formatted(
                  left,
                  count(baseline.voters().size(), "voter"),
                  left * 2 > baseline.voters().size() ? ", but they cannot reach each other" : ""));
    } else {
      lost("Cut off from the quorum", impact.writes()).ifPresent(lines::add);
    }
    lost("No path", impact.pairs()).ifPresent(lines::add);
    List<String> dead =
        impact.services().stream()
            .filter(service -> service.backendHostsLeft() == 0)
            .map(Impact.ServiceImpact::name)
            .toList();
    if (!dead.isEmpty()) {
      lines.add("No backend left: " + names(dead) + ".");
    }
    impact.services().stream()
        .filter(service -> service.backendHostsLeft() > 0)
        .flatMap(service -> lost("Cut off from " + service.name(), service.clients()).stream())
        .limit(MAX_NAMES)
        .forEach(lines::add);
    return Collections.unmodifiableList(lines);
  }

  private static Optional<String> lost(String label, List<Outage> outages) {
    List<String> lost =
        outages.stream()
            .filter(Outage::permanent)
            .map(outage -> String.join(" <-> ", outage.hosts()))
            .toList();
    return lost.isEmpty() ? Optional.empty() : Optional.of(label + ": " + names(lost) + ".");
  }

  /** Lists the first few names, and counts the rest. */
  public static String names(List<String> names) {
    return names.isEmpty() ? "none" : shortened(names, MAX_NAMES);
  }

  private static String shortened(List<String> items, int limit) {
    return items.size() <= limit
        ? String.join(", ", items)
        : String.join(", ", items.subList(0, limit)) + " and " + (items.size() - limit) + " more";
  }

  public static String count(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }
}
