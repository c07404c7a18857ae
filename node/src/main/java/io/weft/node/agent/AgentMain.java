package io.weft.node.agent;

import io.weft.linux.ffi.NativeHeap;
import io.weft.linux.ffi.Processes;
import io.weft.linux.nftables.TableHolder;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.bootstrap.OnlineRecovery;
import io.weft.node.config.LogLevels;
import io.weft.node.config.Settings;
import io.weft.node.datadir.DiscardedState;
import io.weft.node.datadir.HostFiles;
import io.weft.node.runtime.RuntimeAdapter;
import io.weft.overlay.agent.control.Instance;
import io.weft.overlay.config.EffectiveConfig;
import io.weft.overlay.config.WeftConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code weft agent}: runs until a signal, or until the host has left its cluster. */
public final class AgentMain implements AgentLauncher {
  private final List<AgentExtension> extensions;

  public AgentMain() {
    extensions = List.of();
  }

  /** An agent that also runs the extensions. */
  public AgentMain(AgentExtension... extensions) {
    this.extensions = List.of(extensions);
  }

  @Override
  public int run(@Nullable Path config, SortedMap<String, String> overrides)
      throws InterruptedException, IOException {

    EffectiveConfig effective =
        Preload.cryptography(() -> {
          // Of what the engine and others write, too, nothing is for anybody else.
          int _ = Processes.umask(OWNER_ONLY);
          NativeHeap.keepLittle();
          return Settings.effective(config, overrides);
        });
    WeftConfig settings = effective.config();
    LogLevels.set(settings.log().level());
    OnlineRecovery recovery = new OnlineRecovery();
    AtomicReference<@Nullable AgentProcess> running = new AtomicReference<>();
    // SIGTERM and SIGINT are a restart, not a leave: close what is open and say nothing to the
    // peers.
    Thread onSignal =
        new Thread(
            () -> {
              AgentProcess process = running.get();
              if (process != null) {
                process.close();
              }
            },
            "weft-shutdown");
    Runtime.getRuntime().addShutdownHook(onSignal);
    AgentProcess process;
    AgentProcess.End end;
    boolean restart = false;
    do {
      process = start(effective, recovery, restart);
      running.set(process);
      SystemdNotify.ready();
      end = process.await();
      if (end == AgentProcess.End.RECOVERING) {
        Thread.sleep(LINGER_MILLIS); // for the response
      }
      restart = end == AgentProcess.End.MOVED || end == AgentProcess.End.RECOVERING;
      if (restart) {
        process.close();
        recovery.runScheduled(settings);
      }
    } while (restart);
    if (end == AgentProcess.End.STOPPED) {
      return 0;
    }
    if (end == AgentProcess.End.FAILED || end == AgentProcess.End.ROLLED_BACK) {
      Thread.sleep(LINGER_MILLIS); // for the last responses and events
      process.close();
    } else {
      withdraw(process, end, settings);
    }
    return switch (end) {
      case STOPPED, MOVED, RECOVERING, LEFT, ABANDONED -> 0;
      case REVOKED -> throw AgentStart.gone(AgentStart.SHUT_OUT);
      case SUPERSEDED -> throw IdentityCheck.halted(Instance.State.SUPERSEDED, settings.dataDir());
      case ROLLED_BACK ->
          throw IdentityCheck.halted(Instance.State.ROLLED_BACK, settings.dataDir());
      case FAILED ->
          throw new ApiException(ErrorKind.REFUSED, "the agent failed: " + process.failure());
    };
  }

  /** Cleans up after a host that is out of its cluster, and only then responds to its leave. */
  private static void withdraw(AgentProcess process, AgentProcess.End end, WeftConfig settings)
      throws InterruptedException, IOException {
    Logger log = LoggerFactory.getLogger("weft");
    HostFiles files = new HostFiles(settings.dataDir());
    boolean left = end == AgentProcess.End.LEFT;
    try {
      Thread.sleep(LINGER_MILLIS); // for the last messages to the peers
      process.clearKernel();
      process.closeBehindApi();
      TableHolder.stopAll();
      for (RuntimeAdapter runtime : RuntimeAdapter.load()) {
        var _ =
            runtime.hostDown(
                settings,
                files,
                left,
                note -> log.warn("event=not-all-removed cause=\"{}\"", note));
      }
      if (end == AgentProcess.End.ABANDONED) {
        DiscardedState.discard(files);
      } else if (left) {
        if (process.purgeWanted()) {
          files.purge();
        } else {
          files.eraseKeys();
        }
        log.info("event=agent-left");
        process.erased.complete(HostFiles.names(files.directory(), Pattern.compile(".*")));
      }
    } catch (IOException e) {
      process.erased.completeExceptionally(
          new ApiException(
              ErrorKind.REFUSED,
              "this host has left, but cannot erase its keys (%s): remove %s"
                  .formatted(e, files.directory()),
              e));
      throw e;
    } finally {
      Thread.sleep(LINGER_MILLIS); // for the response
      process.close();
    }
  }

  /** Starts an agent that runs until it is closed. */
  public static AutoCloseable open(EffectiveConfig settings) {
    return AgentProcess.start(settings, List.of());
  }

  /**
   * Starts the agent. A refused restart is retried, because a network that has just changed may
   * change again.
   */
  private AgentProcess start(EffectiveConfig settings, OnlineRecovery recovery, boolean again)
      throws InterruptedException {
    for (int left = again ? STARTS : 1; ; left--) {
      try {
        return AgentProcess.start(settings, extensions, recovery);
      } catch (ApiException e) {
        if (left == 1 || e.kind() != ErrorKind.REFUSED) {
          throw e;
        }
        LoggerFactory.getLogger("weft").warn("event=start-failed cause=\"{}\"", e.getMessage());
        Thread.sleep(AGAIN_MILLIS);
      }
    }
  }

  private static final int STARTS = 30;
  private static final long AGAIN_MILLIS = 2_000;
  private static final long LINGER_MILLIS = 300;

  /** The umask that gives files mode 0600 and directories 0700. */
  private static final int OWNER_ONLY = 0077;
}
