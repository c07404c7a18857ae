package io.weft.identity.serve;

import io.weft.linux.ffi.SecurityLabels;
import io.weft.linux.netns.NamespaceRelay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The Workload API's Unix socket, which leads to the {@link Listener} in the caller's namespace.
 * Containers bind-mount its directory, so that is never removed. Thread-safe.
 */
final class WorkloadSocket implements AutoCloseable {
  final Path directory;
  private final ListenerSet listeners;
  private @Nullable NamespaceRelay relay;
  private Optional<Inode> bound = Optional.empty();

  WorkloadSocket(Path directory, ListenerSet listeners) {
    this.directory = directory;
    this.listeners = listeners;
  }

  /** Binds the socket, unless it is still in place. */
  synchronized void bind() throws IOException {
    Path path = directory.resolve("api.sock");
    if (bound.isPresent() && bound.equals(Inode.of(path.toString()))) {
      return;
    }
    close();
    PemFiles.ownDirectory(directory, "rwxr-xr-x");
    // Prepared outside the mount, where no container can swap it for a link.
    Path staged = directory.resolveSibling(".api.sock");
    Files.deleteIfExists(staged);
    relay = new NamespaceRelay(staged, ListenerSet.ADDRESS, listeners::relayPermits);
    Files.setPosixFilePermissions(staged, PosixFilePermissions.fromString("rw-rw-rw-"));
    SecurityLabels.set(staged, SecurityLabels.get(directory));
    Optional<Inode> inode = Inode.of(staged.toString());
    Files.move(staged, path, StandardCopyOption.ATOMIC_MOVE);
    bound = inode;
  }

  @Override
  public synchronized void close() {
    if (relay != null) {
      relay.close();
    }
    relay = null;
    bound = Optional.empty();
  }
}
