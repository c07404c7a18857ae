package io.weft.node.report;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.Json;
import io.weft.node.api.WeftVersion;
import io.weft.node.api.view.DiagnosticsView;
import io.weft.node.config.Settings;
import io.weft.node.datadir.HostFiles;
import io.weft.node.doctor.AgentProbe;
import io.weft.node.input.PolicyViews;
import io.weft.node.resource.diagnostics.DiagnosticsResource;
import io.weft.overlay.config.EffectiveConfig;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyPeer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A zip file that describes one host. It is built from an allowlist, and copies only logs from the
 * data directory. A part that cannot be collected is listed in {@code missing.txt}.
 */
public final class SupportBundle {
  private static final List<String> ROUTES =
      List.of(
          "status",
          "members",
          "peers",
          "voters",
          "tunnels",
          "keys",
          "endpoints",
          "events",
          "policy-status",
          "flows?denied=true",
          "networks?local=true",
          "leases?local=true",
          "services?local=true",
          "ipam/check?local=true");

  private static final int MAX_LOG_BYTES = 1 << 20;

  private interface Part {
    void collect() throws IOException;
  }

  private final SortedMap<String, String> files = new TreeMap<>();
  private final List<String> missing = new ArrayList<>();

  private SupportBundle() {}

  /** Collects a bundle, even with a stopped agent or an invalid configuration. */
  public static SupportBundle collect(
      ApiClient client, @Nullable Path configFile, SortedMap<String, String> overrides) {
    SupportBundle bundle = new SupportBundle();
    bundle.files.put(
        "version.txt",
        "weft %s%njava %s%ncollected %s%n"
            .formatted(WeftVersion.current(), Runtime.version(), Instant.now()));
    bundle.addAgent(bundle.addDoctor(client, configFile, overrides));
    new TreeMap<>(HostCommands.ALL)
        .forEach((name, command) ->
            bundle.attempt(
                command,
                () -> bundle.files.put("host/" + name + ".txt", HostCommands.run(command))));
    if (!bundle.missing.isEmpty()) {
      bundle.files.put("missing.txt", String.join("\n", bundle.missing) + "\n");
    }
    return bundle;
  }

  private AgentProbe addDoctor(
      ApiClient client, @Nullable Path configFile, SortedMap<String, String> overrides) {
    EffectiveConfig config;
    try {
      config = Settings.effective(configFile, overrides);
    } catch (IOException | ApiException _) {
      // The error would quote the file.
      missing.add("doctor: the configuration is invalid or unreadable; see 'weft config show'");
      return AgentProbe.probe(client);
    }
    AgentProbe agent = AgentProbe.of(client, config.config().socket());
    files.put("config.txt", DiagnosticsResource.describe(config));
    for (String name : List.of(HostFiles.AGENT_LOG, HostFiles.AGENT_LOG + ".1")) {
      attempt(name, () -> addLog(config.config().dataDir().resolve(name)));
    }
    attempt(
        "doctor",
        () ->
            files.put(
                "doctor.json",
                Json.answer(Json.bytes(agent.diagnose(config.config())), JsonNode.class)
                    .toPrettyString()));
    return agent;
  }

  /** Adds the agent's log file. Without systemd, it is the only record of a crash. */
  private void addLog(Path log) throws IOException {
    if (Files.isRegularFile(log)) {
      try (InputStream in = Files.newInputStream(log)) {
        in.skipNBytes(Math.max(0, Files.size(log) - MAX_LOG_BYTES));
        files.put(
            "host/" + log.getFileName(),
            new String(in.readNBytes(MAX_LOG_BYTES), StandardCharsets.UTF_8));
      }
    }
  }

  private void addAgent(AgentProbe agent) {
    if (agent.running()) {
      attempt("diagnostics", () -> addDiagnostics(agent.client()));
    }
    if (!agent.responsive()) {
      missing.add("agent: " + agent.checks().getFirst().detail());
      return;
    }
    addRoute(agent.client(), "policies?local=true", _ -> true);
    Set<String> selected = new HashSet<>();
    attempt(
        "label values",
        () ->
            AgentProbe.promptly(() -> agent.client().local().policies())
                .policies()
                .forEach(policy -> selected.addAll(labelKeys(PolicyViews.policy(policy)))));
    ROUTES.forEach(route -> addRoute(agent.client(), route, selected::contains));
  }

  private static Set<String> labelKeys(Policy policy) {
    List<LabelSelector> selectors = new ArrayList<>(List.of(policy.select()));
    for (Policy.Rule rule : policy.directions().values().stream().flatMap(List::stream).toList()) {
      for (PolicyPeer peer : rule.peers()) {
        if (peer instanceof PolicyPeer.Endpoints endpoints) {
          selectors.add(endpoints.selector());
        }
      }
    }
    Set<String> keys = new HashSet<>();
    for (LabelSelector selector : selectors) {
      keys.addAll(selector.labels().keySet());
      selector.expressions().forEach(expression -> keys.add(expression.key()));
    }
    return keys;
  }

  private void addDiagnostics(ApiClient client) {
    DiagnosticsView agent =
        AgentProbe.promptly(() -> client.get("/v1/diagnostics", DiagnosticsView.class));
    files.put("agent/config.txt", agent.config());
    files.put("agent/log.txt", agent.log());
    files.put("agent/metrics.txt", agent.metrics());
    files.put("agent/threads.txt", agent.threads());
  }

  private void addRoute(ApiClient client, String route, Predicate<String> neededLabels) {
    String name = route.replaceFirst("[/?].*", "");
    attempt(
        name,
        () -> {
          JsonNode response = AgentProbe.promptly(() -> client.get("/v1/" + route, JsonNode.class));
          Redaction.json(response, neededLabels);
          files.put("agent/" + name + ".json", response.toPrettyString());
        });
  }

  private void attempt(String name, Part part) {
    try {
      part.collect();
    } catch (IOException | RuntimeException e) {
      missing.add(name + ": " + e.getMessage());
    }
  }

  public List<String> files() {
    return List.copyOf(files.keySet());
  }

  /** The parts that could not be collected, each with its cause. */
  public List<String> missing() {
    return List.copyOf(missing);
  }

  public void write(OutputStream out) throws IOException {
    try (ZipOutputStream zip = new ZipOutputStream(out)) {
      for (var file : files.entrySet()) {
        zip.putNextEntry(new ZipEntry("weft-report/" + file.getKey()));
        zip.write(Redaction.text(file.getValue()).getBytes(StandardCharsets.UTF_8));
      }
    }
  }
}
