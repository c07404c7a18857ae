package io.weft.node.agent;

import io.weft.identity.serve.IdentityService;
import io.weft.node.datadir.HostFiles;
import io.weft.node.runtime.RuntimeAdapter;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.query.ReplicaQueries;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Starts workload identity once the cluster uses it. Until then no class of that module may load,
 * so never assign an {@link IdentityService} to another type here: the verifier would load it.
 */
final class WorkloadIdentities implements AutoCloseable {
  private final Path saved;
  private final Path delivered;
  private final Consumer<HostInput> core;
  private final List<RuntimeAdapter> runtimes;
  private final boolean leftovers;
  private final CompletableFuture<Void> started = new CompletableFuture<>();
  private volatile @Nullable IdentityService service;
  private volatile @Nullable String failure;

  /** Set by the first start or stop, whichever comes first. */
  private final AtomicBoolean decided = new AtomicBoolean();

  WorkloadIdentities(
      HostFiles files, Path socket, Consumer<HostInput> core, List<RuntimeAdapter> runtimes) {
    this.runtimes = runtimes;
    this.core = core;
    saved = files.svids();
    delivered = socket.resolveSibling("identities");
    leftovers = Files.exists(saved) || hasFiles(delivered);
  }

  /** An identity's directory outlasts its files, since containers may have mounted it. */
  private static boolean hasFiles(Path parent) {
    File[] directories = parent.toFile().listFiles();
    return directories != null
        && Arrays.stream(directories).map(File::list).anyMatch(in -> in != null && in.length > 0);
  }

  /** Called between steps of the core, which must not wait for classes to load. */
  void observe(ReplicaQueries replica) {
    if (!decided.get()
        && (leftovers || !replica.registry().identities().isEmpty())
        && !decided.getAndSet(true)) {
      Thread.ofPlatform().name("weft-identity-start").daemon().start(this::start);
    }
  }

  private void start() {
    try {
      IdentityService opened =
          new IdentityService(
              saved,
              delivered,
              () -> runtimes.stream().flatMap(r -> r.remappedRoot().stream()).findFirst());
      service = opened;
      core.accept(opened.installation());
    } catch (RuntimeException | LinkageError e) {
      LoggerFactory.getLogger("weft").error("event=identity-failed", e);
      failure = "workload identity cannot start: " + e;
    } finally {
      started.complete(null);
    }
  }

  void problems(Consumer<Problem> report) {
    IdentityService running = service;
    String cause = failure;
    if (cause != null) {
      report.accept(Problem.warn("identity-unserved", cause, "restart the agent"));
    } else if (running != null) {
      running.problems(report);
    }
  }

  /** Deletes the workloads' keys and files, after this host has left or was revoked. */
  void withdraw() {
    IdentityService running = preventStart();
    if (running != null) {
      running.withdraw();
    }
  }

  @Override
  public void close() {
    IdentityService running = preventStart();
    if (running != null) {
      running.close();
    }
  }

  /** Returns the service if its start had begun. */
  private @Nullable IdentityService preventStart() {
    if (!decided.getAndSet(true)) {
      started.complete(null);
    }
    started.join();
    return service;
  }
}
