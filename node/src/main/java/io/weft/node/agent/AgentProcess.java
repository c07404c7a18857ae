package io.weft.node.agent;

import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.netns.NamespaceClaim;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.bootstrap.OnlineRecovery;
import io.weft.node.config.Settings;
import io.weft.node.datadir.DirectoryLock;
import io.weft.node.datadir.HostFiles;
import io.weft.node.http.ApiServer;
import io.weft.overlay.config.EffectiveConfig;
import io.weft.overlay.config.WeftConfig;
import io.weft.security.identity.NodeIdentity;
import io.weft.vxlan.driver.DriverUnavailableException;
import io.weft.vxlan.driver.PortTakenException;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running agent: why it ends, and what it must then close, in reverse order of opening. */
final class AgentProcess implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("weft");

  /** The reasons why the agent stops. */
  enum End {
    STOPPED,
    LEFT,
    /** See {@link AgentExtension.Agent#abandon}. */
    ABANDONED,
    REVOKED,
    SUPERSEDED,
    ROLLED_BACK,

    /** The host's address has changed, so the agent is closed and reopened on the new one. */
    MOVED,
    /** The agent is closed for a recovery of the registry, and opened again. */
    RECOVERING,
    FAILED
  }

  /** Completes after a leave, with the names that remain in the data directory. */
  final CompletableFuture<List<String>> erased = new CompletableFuture<>();

  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  private final CountDownLatch ended = new CountDownLatch(1);
  private final AtomicBoolean purge = new AtomicBoolean();

  private volatile End end = End.STOPPED;
  private volatile String failure = "see the log above for the cause";
  private volatile Runnable kernelCleaner = () -> {};

  private AgentProcess() {}

  /** Starts an agent from a data directory that {@code init} or {@code join} has filled. */
  static AgentProcess start(EffectiveConfig settings, List<AgentExtension> extensions) {
    return start(settings, extensions, new OnlineRecovery());
  }

  static AgentProcess start(
      EffectiveConfig settings, List<AgentExtension> extensions, OnlineRecovery recovery) {
    AgentProcess process = new AgentProcess();
    try {
      List<AgentExtension> all = new ArrayList<>(extensions);
      ServiceLoader.load(AgentExtension.class).forEach(all::add);
      new AgentAssembly(process, recovery).start(settings, all);
      return process;
    } catch (IOException e) {
      process.close();
      throw new ApiException(ErrorKind.REFUSED, String.valueOf(e.getMessage()), e);
    } catch (PortTakenException
        | DriverUnavailableException
        | io.weft.gossip.transport.netty.PortTakenException e) {
      process.close();
      throw new ApiException(ErrorKind.REFUSED, String.valueOf(e.getMessage()), e);
    } catch (MissingCapabilityException e) {
      process.close();
      throw new ApiException(ErrorKind.NOT_PERMITTED, String.valueOf(e.getMessage()), e);
    } catch (RuntimeException | Error e) {
      process.close();
      throw e;
    }
  }

  /** Checks the data directory, and locks it and the network namespace against other agents. */
  NodeIdentity claim(EffectiveConfig effective, HostFiles files) throws IOException {
    WeftConfig settings = effective.config();
    String namedCluster = Settings.namedCluster(effective);
    if (!files.initialised()) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "%s holds no host key: run 'weft init' on the first host, or 'weft join' on other hosts"
              .formatted(settings.dataDir()));
    }
    NodeIdentity identity = files.loadIdentity();
    if (namedCluster != null && !namedCluster.equals(identity.cluster())) {
      throw new ApiException(
          ErrorKind.REFUSED,
          ("the configuration specifies cluster '%s', but %s belongs to a host of cluster '%s':"
                  + " correct or remove the 'cluster' key, or use a different dataDir")
              .formatted(namedCluster, settings.dataDir(), identity.cluster()));
    }
    opened(DirectoryLock.takeEvenIfReadOnly(settings.dataDir(), files.pending()));
    if (files.pending().isEmpty()) {
      files.removeLeftovers();
    }
    opened(
        NamespaceClaim.take(AgentLauncher.NAMESPACE_CLAIM)
            .orElseThrow(() ->
                new ApiException(
                    ErrorKind.REFUSED,
                    "another agent is running in this network namespace: stop it first, or start this agent"
                        + " in a separate namespace")));
    return identity;
  }

  /** Removes the host's interfaces, devices and keys after it has left or was revoked. */
  void clearKernel() {
    kernelCleaner.run();
  }

  void onClearKernel(Runnable cleaner) {
    kernelCleaner = cleaner;
  }

  void closeNow(Closeable thing) throws IOException {
    open.remove(thing);
    thing.close();
  }

  <T extends AutoCloseable> T opened(T thing) {
    open.push(thing);
    return thing;
  }

  void failed(String cause) {
    failure = cause + "; fix the problem and restart the agent";
    finish(End.FAILED);
  }

  /** Why the agent failed, as one clause. */
  String failure() {
    return failure;
  }

  void finish(End how) {
    end = how;
    ended.countDown();
  }

  /**
   * Waits until the agent has left its cluster, was revoked or has failed, or {@link #close} is
   * called.
   */
  End await() throws InterruptedException {
    ended.await();
    return end;
  }

  void requestPurge() {
    purge.set(true);
  }

  /** Whether the data directory is to be removed once the agent has left. */
  boolean purgeWanted() {
    return purge.get();
  }

  /** Closes everything but the API, whose caller waits for {@link #erased}. */
  void closeBehindApi() {
    close(thing -> !(thing instanceof ApiServer));
  }

  @Override
  public void close() {
    close(_ -> true);
    ended.countDown();
  }

  private synchronized void close(Predicate<AutoCloseable> which) {
    for (AutoCloseable thing : open.stream().filter(which).toList()) {
      open.remove(thing);
      try {
        thing.close();
      } catch (Exception e) {
        LOG.warn("event=close-failed cause=\"{}\"", e.getMessage());
      }
    }
  }
}
