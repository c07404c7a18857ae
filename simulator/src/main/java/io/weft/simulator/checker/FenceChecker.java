package io.weft.simulator.checker;

import io.weft.simulator.history.AddressCalls;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/**
 * Checks that leases follow their fencing tokens.
 *
 * <ul>
 *   <li>INV-IPAM-1: a block has one holder per fence, in every read.
 *   <li>INV-IPAM-2: no read shows a lower fence, or a revived lease, compared with a read that
 *       completed before it began.
 * </ul>
 */
public final class FenceChecker implements Checker {
  private record Lease(long fence, boolean ended) {}

  private static final Comparator<Lease> AGE =
      Comparator.comparingLong(Lease::fence).thenComparing(Lease::ended);

  @Override
  public String name() {
    return "fences";
  }

  @Override
  public Verdict check(List<Operation> history) {
    List<Verdict.Violation> violations = new ArrayList<>();
    Set<String> reported = new TreeSet<>();
    Map<String, String> holders = new TreeMap<>();
    Map<String, Lease> newest = new TreeMap<>();
    Map<String, Map<String, Lease>> knownAtInvoke = new TreeMap<>();
    long checked = 0;
    for (Operation line : history) {
      JsonNode value = line.value();
      if (!line.f().equals(AddressCalls.LEASES)) {
        continue;
      }
      if (line.type() == OperationType.INVOKE) {
        knownAtInvoke.put(line.process(), new TreeMap<>(newest));
        continue;
      }
      Map<String, Lease> known = knownAtInvoke.remove(line.process());
      if (value == null || known == null) {
        continue;
      }
      checked++;
      for (JsonNode shown : value.path("leases")) {
        String block = shown.path("network").asString("") + " " + shown.path("block").asString("");
        String holder = shown.path("holder").asString("");
        Lease lease =
            new Lease(
                shown.path("fence").asLong(0), !shown.path("state").asString("").equals("held"));
        String name = block + " under fence " + lease.fence();
        String other = lease.ended() ? null : holders.putIfAbsent(name, holder);
        if (other != null && !other.equals(holder) && reported.add(name)) {
          violations.add(
              new Verdict.Violation(
                  "INV-IPAM-1",
                  line.timeNanos(),
                  name + " is held by " + other + " and by " + holder));
        }
        if (AGE.compare(lease, known.getOrDefault(block, lease)) < 0 && reported.add(name)) {
          violations.add(
              new Verdict.Violation(
                  "INV-IPAM-2",
                  line.timeNanos(),
                  value.path("observer").asString("")
                      + " shows "
                      + name
                      + ", which had already ended"));
        }
        newest.merge(block, lease, (a, b) -> AGE.compare(a, b) < 0 ? b : a);
      }
    }
    return Verdict.of(name(), violations, List.of(), checked);
  }
}
