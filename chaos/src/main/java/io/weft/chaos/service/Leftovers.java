package io.weft.chaos.service;

import io.weft.chaos.nemesis.Pause;
import io.weft.chaos.nemesis.Retry;
import io.weft.node.api.ApiClient;
import io.weft.node.api.view.NetworkList;
import io.weft.node.api.view.NetworkView;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Removes the networks that a run created in a live cluster, and no others. */
public final class Leftovers {
  /** The time allowed for a write that was in flight when the run ended. */
  private static final int LATE_MILLIS = 1_000;

  private Leftovers() {}

  /**
   * Removes the networks of a run whose process has exited.
   *
   * @param arguments the prefix of the networks' names, followed by the agents' sockets
   */
  public static void main(String[] arguments) {
    remove(arguments[0], List.of(arguments).subList(1, arguments.length));
  }

  /**
   * Requests the removal from each agent in turn, until an up-to-date one lists none of the
   * networks.
   *
   * @throws io.weft.chaos.nemesis.StuckException when none does
   */
  static void remove(String prefix, List<String> sockets) {
    Pause.millis(LATE_MILLIS);
    AtomicInteger tries = new AtomicInteger();
    Retry.until(
        "removing the networks " + prefix + "*, which may be left: see 'weft network ls' and 'rm'",
        () -> {
          String socket = sockets.get(tries.getAndIncrement() % sockets.size());
          ApiClient agent = new ApiClient(Path.of(socket));
          NetworkList read = agent.networks();
          List<String> left =
              read.networks().stream()
                  .map(NetworkView::name)
                  .filter(name -> name.startsWith(prefix))
                  .toList();
          left.forEach(agent::removeNetwork);
          return left.isEmpty() && !read.stale();
        });
  }
}
