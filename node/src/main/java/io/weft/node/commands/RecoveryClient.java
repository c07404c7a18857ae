package io.weft.node.commands;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.RecoveryRequest;
import io.weft.node.api.view.RecoveryStatusView;
import io.weft.node.api.view.RecoveryView;
import io.weft.node.api.view.StatusView;
import io.weft.node.cli.common.SocketOption;
import io.weft.node.config.Settings;
import io.weft.node.datadir.DirectoryLock;
import io.weft.node.datadir.HostFiles;
import io.weft.overlay.config.WeftConfig;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Drives a recovery on a running agent, which restarts in the middle of it. */
record RecoveryClient(ApiClient client) {
  private static final String PATH = "/v1/registry/recovery";
  private static final long POLL_MILLIS = 200;
  private static final long WAIT_SECONDS = 180;

  /** The running agent that the options select, if any. */
  static Optional<RecoveryClient> find(ConfigOption config, SocketOption socket)
      throws IOException {
    if (!config.isGiven() && status(socket.client()).isPresent()) {
      return Optional.of(new RecoveryClient(socket.client()));
    }
    WeftConfig settings = Settings.load(config.file(), config.overrides());
    if (DirectoryLock.holder(settings.dataDir()).isEmpty()) {
      return Optional.empty();
    }
    // The configured socket may belong to the agent of another data directory.
    String node = new HostFiles(settings.dataDir()).loadIdentity().id().hex();
    ApiClient client = new ApiClient(settings.socket());
    return status(client)
        .filter(status -> status.node().equals(node))
        .map(_ -> new RecoveryClient(client));
  }

  private static Optional<StatusView> status(ApiClient client) {
    return ifReachable(client::status);
  }

  RecoveryView recover(boolean confirm, boolean newCa) throws InterruptedException {
    int before = finished();
    RecoveryRequest request = new RecoveryRequest(confirm, newCa);
    Supplier<RecoveryStatusView> post =
        () -> client.call("POST", PATH, request, RecoveryStatusView.class);
    if (!confirm) {
      return result(post.get());
    }
    var _ = ifReachable(post); // the restart may cut off the response
    await(() -> finished() > before);
    RecoveryView done = result(client.get(PATH, RecoveryStatusView.class));
    await(() -> hasQuorum() && (!newCa || client.keys().ca().waitingFor().isEmpty()));
    return done;
  }

  private boolean hasQuorum() {
    return client.status().quorum().available();
  }

  private int finished() {
    try {
      return client.get(PATH, RecoveryStatusView.class).finished();
    } catch (ApiException e) {
      throw e.kind() == ErrorKind.NOT_FOUND_OR_FALSE
          ? new ApiException(
              ErrorKind.REFUSED, "this agent is too old to recover while it runs: stop it first", e)
          : e;
    }
  }

  private static RecoveryView result(RecoveryStatusView status) {
    RecoveryView recovery = status.recovery();
    if (recovery == null) {
      throw new ApiException(ErrorKind.REFUSED, String.valueOf(status.error()));
    }
    return recovery;
  }

  private static void await(Supplier<Boolean> condition) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_SECONDS);
    while (!ifReachable(condition).orElse(false)) {
      if (System.nanoTime() - deadline > 0) {
        throw new ApiException(
            ErrorKind.REFUSED,
            "the outcome of the recovery is unknown after %d s: check 'weft status' and the agent's log"
                .formatted(WAIT_SECONDS));
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private static <T> Optional<T> ifReachable(Supplier<T> call) {
    try {
      return Optional.of(call.get());
    } catch (ApiException e) {
      if (e.kind() != ErrorKind.UNREACHABLE) {
        throw e;
      }
      return Optional.empty();
    }
  }
}
