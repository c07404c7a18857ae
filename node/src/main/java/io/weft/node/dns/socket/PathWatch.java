package io.weft.node.dns.socket;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reports through inotify when a namespace's path is removed. */
public final class PathWatch implements AutoCloseable {
  private final Consumer<Predicate<String>> removed;
  private @Nullable WatchService service;

  /** {@code removed} gets a test for the paths that may be gone, on a thread of this watch. */
  public PathWatch(Consumer<Predicate<String>> removed) {
    this.removed = removed;
  }

  /** Watches a path. Returns false if it can vanish silently, as /proc/PID/ns/net does. */
  public boolean add(String netns) {
    Path path = Path.of(netns);
    Path directory = path.getParent();
    if (directory == null || path.startsWith("/proc") || Files.isSymbolicLink(path)) {
      return false;
    }
    try {
      if (service == null) {
        WatchService opened = path.getFileSystem().newWatchService();
        Thread.ofPlatform().name("weft-dns-paths").daemon().start(() -> run(opened));
        service = opened;
      }
      directory.register(service, StandardWatchEventKinds.ENTRY_DELETE);
      return Files.exists(path);
    } catch (IOException _) {
      return false; // such as at the limit of inotify instances
    }
  }

  private void run(WatchService events) {
    try {
      while (true) {
        WatchKey key = events.take();
        Set<@Nullable Object> names = new HashSet<>();
        key.pollEvents().forEach(event -> names.add(event.context()));
        boolean lost = !key.reset() || names.contains(null);
        removed.accept(path -> lost || names.contains(Path.of(path).getFileName()));
      }
    } catch (ClosedWatchServiceException | InterruptedException _) {
      // Closed.
    }
  }

  @Override
  public void close() {
    if (service != null) {
      try {
        service.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
