package io.weft.simulator.checker.traffic;

import com.fasterxml.jackson.databind.JsonNode;
import io.weft.simulator.checker.Checker;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.history.FaultSpan;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * INV-SEC-1: nothing that endpoints sent was on a wire in clear. A capture that found nothing
 * counts only if it heard the tunnels, and found what was sent in clear on purpose.
 */
public final class CaptureChecker implements Checker {
  /** Offloads let a tap hear several datagrams as one packet. */
  private static final int DATAGRAMS_A_PACKET = 2;

  @Override
  public String name() {
    return "capture";
  }

  @Override
  public Verdict check(List<Operation> history) {
    List<Verdict.Violation> violations = new ArrayList<>();
    List<String> gaps = new ArrayList<>();
    long judged = 0;
    // Frames on a TLS link do not appear as ESP.
    boolean mayUseLinks =
        FaultSpan.of(history).stream()
            .anyMatch(
                fault -> fault.has(FaultSpan.DETOURS) || fault.kind().equals("partition-udp"));
    for (Operation line : history) {
      if (!line.f().equals(Talked.F) || line.type() == OperationType.INVOKE) {
        continue;
      }
      JsonNode value = line.value();
      Talked talked = Talked.of(line).orElse(null);
      Talked.Capture capture = talked == null ? null : talked.capture();
      long inClear = 0;
      if (talked != null && capture != null) {
        inClear = capture.inClear();
        judged += capture.tunnelPackets();
        doubt(capture, Math.min(talked.sum(Talk::arrived), mayUseLinks ? 1 : Long.MAX_VALUE))
            .ifPresent(gaps::add);
      } else if (value != null && value.has("inClear")) { // of an older run
        inClear = value.path("inClear").asLong();
        judged++;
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
    return Verdict.of(name(), violations, gaps, judged);
  }

  private static String kinds(Talked.@Nullable Capture capture) {
    return capture == null || capture.markedIn() == null
        ? ""
        : "; by kind, including the run's control packets: " + capture.markedIn();
  }

  private static Optional<String> doubt(Talked.Capture capture, long arrived) {
    if (capture.controls() == 0 || capture.marked() < capture.controls()) {
      return Optional.of(
          "the capture found %d of %d plaintext control packets"
              .formatted(capture.marked(), capture.controls()));
    }
    if (capture.tunnelPackets() * DATAGRAMS_A_PACKET < arrived) {
      return Optional.of(
          "the capture saw %d tunnel packets, but %d datagrams arrived"
              .formatted(capture.tunnelPackets(), arrived));
    }
    return Optional.empty();
  }
}
