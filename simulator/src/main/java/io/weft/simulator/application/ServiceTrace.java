package io.weft.simulator.application;

import io.weft.gossip.Member;
import io.weft.gossip.QueryResult;
import io.weft.security.identity.NodeId;
import io.weft.simulator.fleet.ServiceStep;
import io.weft.simulator.fleet.model.Environment;
import io.weft.simulator.scenario.ScenarioHost;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Describes a host's requests, queries and events for the report. */
record ServiceTrace(Environment environment, int host) {
  void add(String step, String name, @Nullable NodeId peer, @Nullable Object detail) {
    if (detail instanceof QueryResult result) {
      result.responses().stream()
          .filter(response -> response.answer() != null)
          .forEach(response -> add("answer", name, response.id(), response.answer()));
    }
    Optional<ScenarioHost> other =
        environment.scenario().hosts().stream()
            .filter(h -> FabricTransport.identityOf(environment, h.number()).equals(peer))
            .findFirst();
    boolean sent = step.endsWith("sent");
    int from = sent ? 0 : other.map(ScenarioHost::number).orElse(0);
    String to = sent ? other.map(h -> "to " + h.name() + ": ").orElse("") : "";
    var payload = detail instanceof byte[] bytes ? new ServiceStep.Payload(bytes) : null;
    environment
        .observer()
        .service(
            new ServiceStep(
                environment.world().nowNanos(),
                host,
                from,
                step,
                name,
                to + describe(detail),
                payload));
  }

  private static String describe(@Nullable Object detail) {
    return switch (detail) {
      case null -> "no payload";
      case byte[] _ -> "";
      case QueryResult result ->
          result.answers()
              + " answered"
              + (result.missing().isEmpty()
                  ? ""
                  : "; no reply from " + result.missing().stream().map(Member::name).toList());
      default -> detail.toString();
    };
  }
}
