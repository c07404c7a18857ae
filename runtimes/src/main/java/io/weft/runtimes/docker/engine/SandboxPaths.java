package io.weft.runtimes.docker.engine;

import io.weft.linux.netns.NetworkNamespace;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Translates Docker's {@code SandboxKey} to a path of the container's network namespace that the
 * agent and its helper processes can open. Usually that is the key itself.
 *
 * <p>An engine in its own mount namespace, such as Ubuntu's snap, mounts the namespace where the
 * host sees an empty file. The path is then a symbolic link to {@code /proc/PID/root/KEY}, so an
 * endpoint keeps its path when the PID changes. The PID is dockerd's until the container runs, and
 * then its shim's, which outlives dockerd under live-restore. A reused PID leads to no other
 * container, because keys are random. Thread-safe.
 */
public final class SandboxPaths {
  private static final Logger LOG = LoggerFactory.getLogger(SandboxPaths.class);

  /** Before Docker 28, a link is created some time before its target. */
  private static final Duration GRACE = Duration.ofMinutes(1);

  private final EngineLocator locator;
  private final Path links;

  /** The engine whose mounts are known to reach the agent. */
  private @Nullable EngineProcess ordinary;

  SandboxPaths(EngineLocator locator, Path links) {
    this.locator = locator;
    this.links = links;
  }

  /** Whether a namespace is mounted on the path, which is an empty file until then. */
  public static boolean isNamespace(String netns) {
    return NetworkNamespace.isMountedOn(Path.of(netns));
  }

  /** Translates a key. Returns a translated path, or an empty one, as it is. */
  public synchronized String of(String key) {
    if (key.isEmpty() || Path.of(key).startsWith(links)) {
      return key;
    }
    Path link = links.resolve(String.valueOf(Path.of(key).getFileName()));
    if (Files.isSymbolicLink(link)) {
      return link.toString();
    }
    try {
      Optional<EngineProcess> engine = isNamespace(key) ? Optional.empty() : locator.find();
      if (engine.isEmpty() || engine.get().equals(ordinary)) {
        return key;
      }
      if (engine.get().view().propagates(key)) {
        ordinary = engine.get();
        return key;
      }
      point(link, engine.get().view().path(key));
      return link.toString();
    } catch (IOException e) {
      // The key may still work. If not, the endpoint's missing resolver is reported.
      LOG.debug("event=docker-sandbox-hidden key=\"{}\" cause=\"{}\"", key, e.toString());
      return key;
    }
  }

  /** Translates the key of a running container, and makes the path independent of dockerd. */
  public synchronized String of(String key, long containerPid) {
    String path = of(key);
    if (path.equals(key) || containerPid <= 0) {
      return path;
    }
    try {
      Optional<ProcessHandle> shim = ProcessHandle.of(containerPid).flatMap(ProcessHandle::parent);
      if (shim.isPresent()) {
        Path target = new MountView(Path.of("/proc/" + shim.get().pid())).path(key);
        if (isNamespace(target.toString())) {
          point(Path.of(path), target);
        }
      }
    } catch (IOException e) {
      LOG.warn("event=docker-sandbox-not-pinned key=\"{}\" cause=\"{}\"", key, e.toString());
    }
    return path;
  }

  /** Removes the links of containers that have stopped. */
  public synchronized void prune() throws IOException {
    if (!Files.isDirectory(links)) {
      return;
    }
    Instant old = Instant.now().minus(GRACE);
    try (DirectoryStream<Path> all = Files.newDirectoryStream(links)) {
      for (Path link : all) {
        if (!isNamespace(link.toString())
            && Files.getLastModifiedTime(link, LinkOption.NOFOLLOW_LINKS)
                .toInstant()
                .isBefore(old)) {
          Files.deleteIfExists(link);
        }
      }
    }
  }

  /** Replaces the link atomically, since a path that vanishes stops its resolver. */
  private void point(Path link, Path target) throws IOException {
    if (Files.isSymbolicLink(link) && Files.readSymbolicLink(link).equals(target)) {
      return;
    }
    Path next = Files.createDirectories(links).resolve(".next" + ProcessHandle.current().pid());
    Files.deleteIfExists(next);
    Files.move(Files.createSymbolicLink(next, target), link, StandardCopyOption.ATOMIC_MOVE);
  }
}
