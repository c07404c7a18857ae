package io.weft.chaos.workload;

import io.weft.simulator.checker.Checker;
import io.weft.simulator.checker.Verdict;
import io.weft.simulator.history.MembersRead;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** INV-MEM-5: after recovery, every host sees every other alive. */
final class HealedChecker implements Checker {
  /** The operation that reads a host's membership view after the heal. */
  static final String HEALED = "members-after-heal";

  private static final String ALIVE = "alive";
  private static final String HOSTS = "hosts";

  @Override
  public String name() {
    return "healed";
  }

  /** A host's membership view as JSON, with the hosts that it should see as alive. */
  static JsonNode withHosts(MembersRead read, List<String> hosts) {
    ObjectNode value = JsonNodeFactory.instance.objectNode();
    value.setAll((ObjectNode) read.toJson());
    ArrayNode all = value.putArray(HOSTS);
    hosts.forEach(all::add);
    return value;
  }

  /** The given hosts that the membership view lacks or does not show as alive. */
  static List<String> notAlive(MembersRead read, List<String> hosts) {
    return hosts.stream().filter(host -> !ALIVE.equals(read.states().get(host))).toList();
  }

  @Override
  public Verdict check(List<Operation> history) {
    List<Verdict.Violation> violations = new ArrayList<>();
    List<String> gaps = new ArrayList<>();
    long observations = 0;
    for (Operation operation : history) {
      if (!operation.f().equals(HEALED) || operation.type() == OperationType.INVOKE) {
        continue;
      }
      Optional<MembersRead> read = MembersRead.of(operation.value());
      if (operation.type() != OperationType.OK || read.isEmpty()) {
        gaps.add("a host did not report its members: " + operation.error());
        continue;
      }
      observations++;
      List<String> hosts = new ArrayList<>();
      Objects.requireNonNull(operation.value()).path(HOSTS).forEach(h -> hosts.add(h.asString("")));
      for (String host : notAlive(read.get(), hosts)) {
        violations.add(
            new Verdict.Violation(
                "INV-MEM-5",
                operation.timeNanos(),
                "%s sees %s as %s after the heal"
                    .formatted(
                        read.get().observer(),
                        host,
                        read.get().states().getOrDefault(host, "unknown"))));
      }
    }
    return Verdict.of(name(), violations, gaps, observations);
  }
}
