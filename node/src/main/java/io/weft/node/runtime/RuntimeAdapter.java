package io.weft.node.runtime;

import io.weft.node.api.view.NetworkView;
import io.weft.node.control.CoreClient;
import io.weft.node.datadir.HostFiles;
import io.weft.node.dns.DnsService;
import io.weft.node.http.Router;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.config.WeftConfig;
import io.weft.overlay.registry.WorkloadIdentity.FileOwner;
import io.weft.vxlan.attach.RouteLimit;
import io.weft.vxlan.desired.LocalPort;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** Connects a container runtime to the agent. Any method may be called without {@link #start}. */
public interface RuntimeAdapter extends AutoCloseable {
  /** The agent's services that an adapter may use. */
  record Agent(
      WeftConfig settings,
      HostFiles files,
      CoreClient calls,
      DnsService dns,
      Router router,
      Function<String, CompletableFuture<NetworkView>> networkRemover,
      Consumer<LocalPort> portCloser,
      Consumer<RouteLimit> routeLimiter,
      Runnable linkLimiter,
      Consumer<HostEvent> events) {}

  /** A new instance of every adapter on the class path. */
  static List<RuntimeAdapter> load() {
    return ServiceLoader.load(RuntimeAdapter.class).stream()
        .map(ServiceLoader.Provider::get)
        .toList();
  }

  /** Called before the API socket opens. */
  void start(Agent agent);

  /** Called once the API socket accepts requests. */
  default void serving() {}

  default void podHook(PodHook hook) {}

  default void problems(Consumer<Problem> report) {}

  default void registryChanged() {}

  /** Completes when the runtime has a new network, so that a container can join it at once. */
  default CompletableFuture<NetworkView> mirrored(NetworkView network) {
    return CompletableFuture.completedFuture(network);
  }

  /** Whether the runtime is running and should have this network, but does not yet. */
  default boolean lacks(WeftConfig settings, String network) {
    return false;
  }

  /** The host's IDs for the root of the runtime's containers, if it remaps their users. */
  default Optional<FileOwner> remappedRoot() {
    return Optional.empty();
  }

  /** Called when the host has left the cluster or was revoked. */
  default void withdraw() {}

  /**
   * Called once the agent has stopped for good, or for {@code weft down}. Notes are for the user.
   *
   * @param evict whether to disconnect the runtime's containers and remove all of Weft's networks
   * @return whether the runtime still has such networks, and so needs {@link #standIn}
   */
  default boolean hostDown(
      WeftConfig settings, HostFiles files, boolean evict, Consumer<String> notes) {
    return false;
  }

  /**
   * Responds to the runtime in place of the agent, until its networks are gone. The next agent ends
   * this process.
   */
  default void standIn(WeftConfig settings, HostFiles files, Runnable serving)
      throws IOException, InterruptedException {}

  /** Called by {@code weft up}, which can write outside the agent's sandbox. */
  default void hostUp(WeftConfig settings, Consumer<String> notes) {}

  @Override
  default void close() throws IOException {}
}
