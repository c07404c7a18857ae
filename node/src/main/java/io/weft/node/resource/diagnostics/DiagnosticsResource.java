package io.weft.node.resource.diagnostics;

import io.weft.node.api.ApiException;
import io.weft.node.api.view.DiagnosticsView;
import io.weft.node.http.Route;
import io.weft.overlay.config.EffectiveConfig;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Serves what a support bundle needs from inside the agent. */
public record DiagnosticsResource(EffectiveConfig config, RecentLog log, Supplier<String> metrics) {
  @Route(
      value = "GET /v1/diagnostics",
      summary = "Get the agent's internals",
      description =
          "Returns its configuration, recent log, metrics and thread stacks as text for people.")
  public DiagnosticsView getDiagnostics() {
    String scraped;
    try {
      scraped = metrics.get();
    } catch (ApiException e) {
      scraped = "# " + e.line(); // the stacks matter most when the control loop is stuck
    }
    return new DiagnosticsView(describe(config), log.text(), scraped, threads());
  }

  /** One line for each setting. Labels are free text and may hold secrets. */
  public static String describe(EffectiveConfig config) {
    return config.entries().stream()
        .filter(entry -> !entry.key().equals("labels"))
        .map(entry -> entry.key() + ": " + entry.value() + "  # " + entry.origin() + "\n")
        .collect(Collectors.joining());
  }

  private static String threads() {
    StringBuilder text = new StringBuilder();
    Thread.getAllStackTraces()
        .forEach((thread, frames) -> {
          text.append(thread.getName()).append(' ').append(thread.getState()).append('\n');
          for (StackTraceElement frame : frames) {
            text.append("    at ").append(frame).append('\n');
          }
        });
    return text.toString();
  }
}
