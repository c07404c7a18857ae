package io.weft.runtimes.docker;

import io.weft.node.api.ApiException;
import io.weft.node.api.view.NetworkView;
import io.weft.node.datadir.HostFiles;
import io.weft.node.runtime.RuntimeAdapter;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.query.HostQueries;
import io.weft.overlay.config.WeftConfig;
import io.weft.overlay.registry.WorkloadIdentity.FileOwner;
import io.weft.overlay.request.Reply;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.vxlan.attach.RouteLimit;
import io.weft.vxlan.desired.LocalPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Runs the Docker driver in this agent, where the configuration and the host allow it. */
public final class DockerSupport implements RuntimeAdapter {
  private static final Path DEFAULT_SOCKET = Path.of("/run/weft/weft.sock");

  private volatile @Nullable DockerService service;
  private volatile @Nullable Problem disabled;

  /** The agent as the driver sees it. */
  private record AgentControl(Agent agent) implements ControlPlane {
    @Override
    public <T> T read(Function<HostQueries, T> question) {
      return agent.calls().read(question);
    }

    @Override
    public <T> CompletableFuture<T> ask(Function<Reply<T>, HostInput> input) {
      return agent.calls().ask(input);
    }

    @Override
    public boolean confirm() {
      return !agent.calls().confirm().stale();
    }

    @Override
    public void removeNetwork(String name) {
      ControlPlane.await(agent.networkRemover().apply(name));
    }

    @Override
    public void limitRoute(RouteLimit limit) {
      agent.routeLimiter().accept(limit);
    }

    @Override
    public void limitNewLinks() {
      agent.linkLimiter().run();
    }

    @Override
    public void shutPort(LocalPort port) {
      agent.portCloser().accept(port);
    }

    @Override
    public void event(String type, String subject, String cause) {
      agent.events().accept(new HostEvent(type, subject, cause));
    }
  }

  @Override
  public void start(Agent agent) {
    WeftConfig settings = agent.settings();
    ControlPlane control = new AgentControl(agent);
    boolean auto = settings.docker().enabled().equals("auto");
    if (!isEnabled(settings)) {
      return;
    }
    try {
      service =
          DockerService.start(settings.docker(), agent.files().dockerState(), control, agent.dns());
    } catch (ApiException e) {
      if (!auto) {
        throw e;
      }
      control.event("docker-disabled", "docker", e.line());
      disabled =
          Problem.warn(
              "docker-disabled",
              e.line(),
              "fix this and restart the agent, or set docker.enabled: false");
    }
  }

  @Override
  public boolean lacks(WeftConfig settings, String network) {
    Engine engine = new Engine(settings.docker().socket(), settings.docker().pluginSocket());
    try {
      return isEnabled(settings)
          && engine.mayBeRunning()
          && engine.networks().stream()
              .noneMatch(n -> n.name().equals(network) && n.usesWeftIpam());
    } catch (IOException | ApiException _) {
      return false;
    }
  }

  private static boolean isEnabled(WeftConfig settings) {
    String enabled = settings.docker().enabled();
    return enabled.equals("auto") ? isTheHostsAgent(settings) : !enabled.equals("false");
  }

  /**
   * Whether this is the machine's own agent. A lab's agents see the machine's engine too, and must
   * leave it alone.
   */
  private static boolean isTheHostsAgent(WeftConfig settings) {
    try {
      return settings.socket().equals(DEFAULT_SOCKET)
          || Files.isSameFile(Path.of("/proc/1/ns/net"), Path.of("/proc/thread-self/ns/net"));
    } catch (IOException _) {
      return false;
    }
  }

  @Override
  public void problems(Consumer<Problem> report) {
    Optional.ofNullable(disabled).ifPresent(report);
    Optional.ofNullable(service).ifPresent(running -> running.problems(report));
  }

  @Override
  public void registryChanged() {
    Optional.ofNullable(service).ifPresent(DockerService::changed);
  }

  @Override
  public CompletableFuture<NetworkView> mirrored(NetworkView network) {
    DockerService running = service;
    return running == null
        ? CompletableFuture.completedFuture(network)
        : running.flush().thenApply(_ -> network);
  }

  @Override
  public Optional<FileOwner> remappedRoot() {
    return Optional.ofNullable(service).flatMap(running -> running.engine.remappedRoot());
  }

  @Override
  public void withdraw() {
    Optional.ofNullable(service).ifPresent(DockerService::withdraw);
  }

  @Override
  public boolean hostDown(
      WeftConfig settings, HostFiles files, boolean evict, Consumer<String> notes) {
    return isEnabled(settings) && EngineCleanup.of(settings.docker(), files).run(evict, notes);
  }

  @Override
  public void standIn(WeftConfig settings, HostFiles files, Runnable serving)
      throws IOException, InterruptedException {
    EngineCleanup.of(settings.docker(), files).standIn(serving);
  }

  @Override
  public void hostUp(WeftConfig settings, Consumer<String> notes) {
    if (isEnabled(settings)) {
      EngineCleanup.undo(settings.docker(), notes);
    }
  }

  @Override
  public void close() throws IOException {
    DockerService running = service;
    if (running != null) {
      running.close();
    }
  }
}
