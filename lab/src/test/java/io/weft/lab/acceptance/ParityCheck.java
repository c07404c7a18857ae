package io.weft.lab.acceptance;

import static java.util.stream.Collectors.toMap;

import io.weft.lab.acceptance.ParityDifference.Evidence;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an observation is a fault, and describes it. Observations are keyed by probe.
 *
 * <p>This build must show what the bridge shows, or exactly what the list of differences says. A
 * release that deviates from the bridge is no fault, because it can no longer change. It matters
 * where it agrees: a listed difference is then a regression, and its entry must say so.
 */
final class ParityCheck {
  private final ParitySetUp setUp;
  private final Map<String, Evidence> listed;
  private final Map<String, String> bridge;

  ParityCheck(ParitySetUp setUp, List<ParityDifference> differences, Map<String, String> bridge) {
    this.setUp = setUp;
    this.bridge = bridge;
    listed =
        differences.stream()
            .flatMap(difference -> difference.evidence().stream())
            .collect(toMap(Evidence::probe, evidence -> evidence));
  }

  /** A probe that is broken on the bridge would agree with anything that is equally broken. */
  static Optional<String> reference(ParitySetUp setUp, ParityProbe probe, String value) {
    String pattern = setUp.onBridge(probe);
    return unless(
        !value.isEmpty() && !value.contains("(exit ") && value.matches(pattern),
        "is broken: the bridge shows '%s', which does not match '%s'".formatted(value, pattern));
  }

  Optional<String> sameAsBridge(ParityProbe probe, String value) {
    String reference = bridge.get(probe.name());
    return unless(
        value.equals(reference), "shows '%s', but a bridge shows '%s'".formatted(value, reference));
  }

  /** For a network that this build created. */
  Optional<String> newNetwork(ParityProbe probe, String value) {
    Evidence entry = entry(probe);
    if (entry == null) {
      return sameAsBridge(probe, value);
    }
    if (sameAsBridge(probe, value).isEmpty()) {
      return Optional.of("agrees with a bridge; remove it from the list of differences");
    }
    return unless(
        value.equals(entry.value()),
        "shows '%s', but the list of differences says '%s'".formatted(value, entry.value()));
  }

  /** A network that a release created may also keep what it showed then. */
  Optional<String> keptNetwork(ParityProbe probe, String value, String released) {
    return unless(
        value.equals(released)
            || sameAsBridge(probe, value).isEmpty()
            || newNetwork(probe, value).isEmpty(),
        "shows '%s', but showed '%s' before the upgrade".formatted(value, released));
  }

  Optional<String> release(ParityProbe probe, String value, String version) {
    Evidence entry = entry(probe);
    if (entry == null) {
      return Optional.empty();
    }
    boolean named = entry.lostSince().contains(version);
    if (sameAsBridge(probe, value).isEmpty()) {
      return unless(named, "agrees with a bridge, so the listed difference is a regression");
    }
    return unless(
        !named, "shows '%s', but the list says that it agreed with a bridge".formatted(value));
  }

  /** Where a set-up changes a probe, Weft must follow it, unless an entry names that set-up. */
  private @Nullable Evidence entry(ParityProbe probe) {
    return listed.get(
        probe.name() + (setUp.onBridge().containsKey(probe.name()) ? "@" + setUp : ""));
  }

  private static Optional<String> unless(boolean holds, String fault) {
    return holds ? Optional.empty() : Optional.of(fault);
  }
}
