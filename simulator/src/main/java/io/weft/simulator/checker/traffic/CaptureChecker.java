package io.weft.simulator.checker.traffic;

import io.weft.simulator.checker.Checker;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.history.FaultSpan;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * INV-SEC-1: no endpoint traffic appears on the underlay in plaintext. A clean capture counts only
 * if it saw the tunnels and the deliberate plaintext control packets.
 */
public final class CaptureChecker implements Checker {
  /** With offloads, one captured packet can hold several datagrams. */
  private static final int DATAGRAMS_PER_PACKET = 2;

  @Override
  public String name() {
    return "capture";
  }

  @Override
  public Verdict check(List<Operation> history) {
    List<Verdict.Violation> violations = new ArrayList<>();
    List<String> gaps = new ArrayList<>();
    long checked = 0;
    // Frames on a TLS link do not appear as ESP.
    boolean mayUseLinks =
        FaultSpan.of(history).stream()
            .anyMatch(
                fault -> fault.has(FaultSpan.DETOURS) || fault.kind().equals("partition-udp"));
    for (Operation line : history) {
      if (!line.f().equals(TrafficResult.F) || line.type() == OperationType.INVOKE) {
        continue;
      }
      JsonNode value = line.value();
      TrafficResult talked = TrafficResult.of(line).orElse(null);
      TrafficResult.Capture capture = talked == null ? null : talked.capture();
      long inClear = 0;
      if (talked != null && capture != null) {
        inClear = capture.inClear();
        checked += capture.tunnelPackets();
        coverageGap(
                capture,
                Math.min(talked.sum(FlowResult::arrived), mayUseLinks ? 1 : Long.MAX_VALUE))
            .ifPresent(gaps::add);
      } else if (value != null && value.has("inClear")) { // older history format
        inClear = value.path("inClear").asLong(0);
        checked++;
      } else {
        gaps.add("the packet capture failed");
      }
      if (inClear > 0) {
        violations.add(
            new Verdict.Violation(
                "INV-SEC-1",
                line.timeNanos(),
                inClear
                    + " packets on the underlay contained endpoint traffic in plaintext"
                    + kinds(capture)));
      }
    }
    return Verdict.of(name(), violations, gaps, checked);
  }

  private static String kinds(TrafficResult.@Nullable Capture capture) {
    return capture == null || capture.markedIn() == null
        ? ""
        : "; by kind, including the run's control packets: " + capture.markedIn();
  }

  private static Optional<String> coverageGap(TrafficResult.Capture capture, long arrived) {
    if (capture.controls() == 0 || capture.marked() < capture.controls()) {
      return Optional.of(
          "the capture found %d of %d plaintext control packets"
              .formatted(capture.marked(), capture.controls()));
    }
    if (capture.tunnelPackets() * DATAGRAMS_PER_PACKET < arrived) {
      return Optional.of(
          "the capture saw %d tunnel packets, but %d datagrams arrived"
              .formatted(capture.tunnelPackets(), arrived));
    }
    return Optional.empty();
  }
}
