package io.weft.runtimes.cni;

import io.weft.node.api.ApiException;
import io.weft.node.runtime.DroppedAliases;
import io.weft.node.runtime.PodHook;
import io.weft.node.runtime.RuntimeAdapter;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.input.InputText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Dispatches plugin calls, after the removals that the executable queued while the agent was down.
 */
public final class RuntimePlugins implements RuntimeAdapter {
  private static final String PATH = "/plugin/v1";
  private static final Logger LOG = LoggerFactory.getLogger(RuntimePlugins.class);

  private final DroppedAliases aliases = new DroppedAliases();
  private volatile @Nullable Agent agent;
  private volatile @Nullable PodHook pods;
  private volatile @Nullable SavedLabels labels;
  private volatile @Nullable PodmanBridges bridges;

  @Override
  public void start(Agent agent) {
    this.agent = agent;
    var restored = new SavedLabels(Path.of(agent.settings().socket() + ".labels"), agent.calls());
    restored.restore();
    labels = restored;
    bridges = new PodmanBridges(agent.dns(), this::podmanNamespaces);
    agent.router().addRaw("POST " + PATH, this::handle);
  }

  @Override
  public void podHook(PodHook hook) {
    pods = hook;
  }

  /** Runs the queued removals. The plugin executable queues no more once the agent is serving. */
  @Override
  public void serving() {
    registryChanged();
    Objects.requireNonNull(bridges).refresh();
    if (Files.isDirectory(hosts().directory())) {
      Thread.startVirtualThread(hosts()::restore);
    }
    if (Files.isDirectory(queue())) {
      Thread.startVirtualThread(this::drain);
    }
  }

  @Override
  public void problems(Consumer<Problem> report) {
    Optional.ofNullable(labels).ifPresent(known -> known.problems(report));
    Optional.ofNullable(bridges).ifPresent(known -> known.problems(report));
    aliases.problems(
        owner -> agent().calls().endpoints(core -> core.lifecycle().of(owner)).isPresent(), report);
  }

  @Override
  public void registryChanged() {
    Optional.ofNullable(labels).ifPresent(SavedLabels::selectorsChanged);
  }

  @Override
  public void close() throws IOException {
    if (bridges != null) {
      bridges.close();
    }
  }

  private Map<String, String> podmanNamespaces() {
    return agent().calls().endpoints(core -> core.lifecycle().published()).values().stream()
        .filter(endpoint -> endpoint.owner().runtime() == Owner.Kind.NETAVARK)
        .collect(Collectors.toMap(e -> e.owner().id(), e -> e.netns(), (first, _) -> first));
  }

  private Agent agent() {
    return Objects.requireNonNull(agent);
  }

  private PodmanHosts hosts() {
    return new PodmanHosts(Path.of(agent().settings().socket() + ".hosts"), agent().dns());
  }

  private Path queue() {
    return Path.of(agent().settings().socket() + ".removed");
  }

  private byte[] handle(byte[] body) {
    drain();
    try {
      return dispatch(PluginCall.parse(body)).getBytes(StandardCharsets.UTF_8);
    } catch (Podman.Query query) {
      return PluginCall.query(query).getBytes(StandardCharsets.UTF_8);
    }
  }

  private String dispatch(PluginCall call) {
    Containers containers =
        new Containers(
            agent().calls(), agent().dns(), Objects.requireNonNull(labels), hosts(), aliases);
    if (call.command().equals("describe")) {
      Owner.Kind kind = call.protocol().equals("netavark") ? Owner.Kind.NETAVARK : Owner.Kind.CNI;
      return containers.describe(
              new Owner(kind, call.containerId(), call.ifName()), new Podman(call.json()))
          ? PluginCall.success(null)
          : PluginCall.failure(PluginCall.JSON.createObjectNode());
    }
    String response =
        call.protocol().equals("netavark")
            ? NetavarkPlugin.run(containers, call)
            : CniPlugin.run(containers, pods, call);
    if (call.command().equals("setup")) {
      Objects.requireNonNull(bridges).refresh();
    }
    LOG.debug(
        "event=plugin-call command={} response={}", InputText.excerpt(call.command()), response);
    return response;
  }

  private synchronized void drain() {
    if (!Files.isDirectory(queue())) {
      return;
    }
    try (var files = Files.newDirectoryStream(queue(), "*.call")) {
      for (Path file : files) {
        try {
          String response = dispatch(PluginCall.parse(Files.readAllBytes(file)));
          // The core retries a removal itself, and a later replay could hit a restarted container.
          if (!response.equals(PluginCall.success(null))) {
            LOG.warn("event=queued-removal-failed cause={}", response.substring(1));
          }
        } finally {
          Files.delete(file);
        }
      }
    } catch (IOException | ApiException e) {
      LOG.warn("event=queued-removal-failed cause=\"{}\"", e.getMessage());
    }
  }
}
