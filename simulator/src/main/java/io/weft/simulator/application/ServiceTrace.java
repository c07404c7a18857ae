package io.weft.simulator.application;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weft.gossip.Member;
import io.weft.gossip.QueryResult;
import io.weft.security.identity.NodeId;
import io.weft.simulator.fleet.ServiceStep;
import io.weft.simulator.fleet.model.Environment;
import io.weft.simulator.scenario.ScenarioHost;
import java.util.HexFormat;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Describes a host's requests, queries and events for the report. */
record ServiceTrace(Environment environment, int host) {
  private static final int MAX_TEXT_CHARS = 120;
  private static final int MAX_HEX_BYTES = 24;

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
    environment
        .observer()
        .service(
            new ServiceStep(
                environment.world().nowNanos(), host, from, step, name, to + describe(detail)));
  }

  private static String describe(@Nullable Object detail) {
    return switch (detail) {
      case null -> "no payload";
      case byte[] payload -> preview(payload);
      case QueryResult result ->
          result.answers()
              + " answered"
              + (result.missing().isEmpty()
                  ? ""
                  : "; no reply from " + result.missing().stream().map(Member::name).toList());
      default -> detail.toString();
    };
  }

  /** The start of a payload, as text if it is printable UTF-8 and otherwise in hexadecimal. */
  private static String preview(byte[] payload) {
    String text = new String(payload, UTF_8);
    String cut = "… (" + payload.length + " bytes)";
    if (text.chars().noneMatch(c -> c == 0xfffd || (c < ' ' && c != '\n' && c != '\t'))) {
      return text.codePointCount(0, text.length()) <= MAX_TEXT_CHARS
          ? '"' + text + '"'
          : '"' + text.substring(0, text.offsetByCodePoints(0, MAX_TEXT_CHARS)) + cut;
    }
    return "0x"
        + HexFormat.of().formatHex(payload, 0, Math.min(payload.length, MAX_HEX_BYTES))
        + (payload.length > MAX_HEX_BYTES ? cut : "");
  }
}
