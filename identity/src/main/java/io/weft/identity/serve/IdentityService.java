package io.weft.identity.serve;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.weft.identity.core.Credential;
import io.weft.identity.core.Grants;
import io.weft.identity.core.IdentityController;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.extension.ExtensionSlot;
import io.weft.overlay.registry.WorkloadIdentity.FileOwner;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Serves the newest {@link Grants}. Sockets and files each have a thread, so that a slow disk
 * delays no certificate. Thread-safe.
 */
public final class IdentityService implements AutoCloseable {
  private static final Grants NONE = new Grants("", List.of(), new TreeMap<>(), new TreeMap<>());
  private static final int RETRY_SECONDS = 5;
  private static final int CLOSE_SECONDS = 5;

  private final EventLoop loop =
      new MultiThreadIoEventLoopGroup(
              1, new DefaultThreadFactory("weft-identity", true), NioIoHandler.newFactory())
          .next();
  private final ScheduledExecutorService disk =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("weft-identity-files").daemon().factory());
  private final AtomicBoolean listenersQueued = new AtomicBoolean();
  private final AtomicBoolean filesQueued = new AtomicBoolean();
  private final Path savedDirectory;
  private final Path filesDirectory;
  private final SavedCredentials saved;
  private final SortedMap<String, Credential> loaded;
  private final PemFiles files;
  private final FileOwners owners;
  private final ListenerSet listeners;
  private final WorkloadSocket socket;

  /** Null until the core has spoken, so that a restart deletes nothing. */
  private volatile @Nullable Grants newest;

  private volatile List<String> fileFailures = List.of();
  private boolean ended;

  /**
   * Starts in the calling thread's network namespace.
   *
   * @param remappedRoot the host's IDs for containers' root, if the engine remaps users
   */
  public IdentityService(
      Path savedDirectory, Path filesDirectory, Supplier<Optional<FileOwner>> remappedRoot) {
    this(savedDirectory, filesDirectory, remappedRoot, Limits.DEFAULT);
  }

  IdentityService(
      Path savedDirectory,
      Path filesDirectory,
      Supplier<Optional<FileOwner>> remappedRoot,
      Limits limits) {
    this.savedDirectory = savedDirectory;
    this.filesDirectory = filesDirectory;
    saved = new SavedCredentials(savedDirectory);
    loaded = saved.load();
    files = new PemFiles(filesDirectory);
    owners = new FileOwners(remappedRoot);
    listeners = new ListenerSet(loop, limits);
    socket = new WorkloadSocket(filesDirectory.resolveSibling("workload-api"), listeners);
    loop.execute(WarmUp::run);
    var _ = disk.scheduleWithFixedDelay(this::write, 0, RETRY_SECONDS, TimeUnit.SECONDS);
  }

  /** The input that installs the controller whose grants this serves. */
  public HostInput installation() {
    SecureRandom secrets = new SecureRandom();
    return new ExtensionSlot.Install(
        parts -> new IdentityController(parts, loaded, secrets, this::update));
  }

  /** Does not block. Grants that are replaced before a thread takes them are skipped. */
  synchronized void update(Grants grants) {
    if (!ended) {
      newest = grants;
      queue(loop, listenersQueued, () -> listeners.apply(Objects.requireNonNull(newest)));
      queue(disk, filesQueued, this::write);
    }
  }

  private static void queue(Executor thread, AtomicBoolean queued, Runnable task) {
    if (!queued.getAndSet(true)) {
      thread.execute(() -> {
        queued.set(false);
        task.run();
      });
    }
  }

  private void write() {
    Grants grants = newest;
    if (grants == null) {
      return;
    }
    List<String> causes = new ArrayList<>();
    BiConsumer<Path, Exception> failed =
        (path, e) ->
            causes.add(
                "cannot update %s (%s); check its owner, mode and free space".formatted(path, e));
    // The files come first, since a starting container may be about to read them.
    try {
      files.apply(grants, owners.resolve(grants, causes::add), failed);
    } catch (IOException | RuntimeException e) {
      failed.accept(filesDirectory, e);
    }
    try {
      socket.bind();
    } catch (IOException | RuntimeException e) {
      failed.accept(socket.directory, e);
    }
    try {
      saved.save(grants.svids());
    } catch (IOException | RuntimeException e) {
      failed.accept(savedDirectory, e);
    }
    fileFailures = List.copyOf(causes);
  }

  public void problems(Consumer<Problem> report) {
    List<String> causes = new ArrayList<>(fileFailures);
    listeners.failures(causes::add);
    if (!causes.isEmpty()) {
      report.accept(
          Problem.warn(
              "identity-unserved",
              "places that workload certificates do not reach: " + causes.size(),
              causes.getFirst()));
    }
  }

  /** Ends all calls, deletes all keys and files, and closes. */
  public void withdraw() {
    synchronized (this) {
      update(NONE);
      ended = true;
    }
    close();
    fileFailures.forEach(cause ->
        LoggerFactory.getLogger(IdentityService.class)
            .warn("event=not-all-removed cause=\"{}\"", cause));
  }

  /** Stops listening. The files stay, so that workloads outlast a restart. */
  @Override
  public void close() {
    synchronized (this) {
      ended = true;
    }
    disk.shutdown();
    loop.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
        .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    try {
      var _ = disk.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    socket.close();
  }
}
