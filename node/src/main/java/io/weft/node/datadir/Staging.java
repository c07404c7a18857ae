package io.weft.node.datadir;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.agent.control.Instance;
import io.weft.overlay.config.WeftConfig;
import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Initializes a data directory atomically and under its lock: files are written to a subdirectory,
 * then moved into place.
 */
public final class Staging implements AutoCloseable {
  private final HostFiles target;
  private final Path dataDir;
  private final boolean existed;
  private @Nullable DirectoryLock lock;
  private boolean committed;

  private Staging(HostFiles target, Path dataDir) {
    this.target = target;
    this.dataDir = dataDir;
    this.existed = Files.exists(dataDir);
  }

  /**
   * Checks and locks the data directory.
   *
   * @throws ApiException if it is already initialized or not writable
   */
  public static Staging begin(WeftConfig settings) throws IOException {
    HostFiles target = new HostFiles(settings.dataDir());
    Staging staging = new Staging(target, target.directory().toAbsolutePath());
    try {
      checkUnused(target);
      staging.prepare();
      return staging;
    } catch (IOException | RuntimeException e) {
      staging.close();
      throw e;
    }
  }

  private void prepare() throws IOException {
    try {
      if (existed && isEmpty()) {
        SecretFiles.narrow(dataDir);
      }
      SecretFiles.createDirectory(dataDir);
      lock = DirectoryLock.take(dataDir);
      checkUnused(target); // recheck under the lock
      target.removeLeftovers();
      SecretFiles.createDirectory(staged().directory());
    } catch (AccessDeniedException e) {
      throw new ApiException(
          ErrorKind.NOT_PERMITTED,
          "cannot write %s: run as root, or set dataDir to a writable directory"
              .formatted(e.getFile()),
          e);
    } catch (FileSystemException e) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "cannot create the data directory %s: %s; use a different dataDir"
              .formatted(dataDir, e.getMessage()),
          e);
    }
  }

  private boolean isEmpty() throws IOException {
    try (Stream<Path> children = Files.list(dataDir)) {
      return children.findAny().isEmpty();
    }
  }

  private static void checkUnused(HostFiles files) {
    if (files.initialised()) {
      throw new ApiException(
          ErrorKind.REFUSED,
          ("%1$s already belongs to a cluster member: run 'weft leave' on its agent, or use a"
                  + " different dataDir")
              .formatted(files.directory()));
    }
    List<String> leftovers = files.stateWithoutIdentity();
    if (!leftovers.isEmpty()) {
      throw new ApiException(
          ErrorKind.REFUSED,
          ("%s has no host key, but contains %s from a previous host; move them aside, or use a"
                  + " different dataDir")
              .formatted(files.directory(), String.join(", ", leftovers)));
    }
  }

  public HostFiles staged() {
    return new HostFiles(dataDir.resolve(HostFiles.STAGING));
  }

  /** Moves the staged files into place, durably. */
  public void keep() throws IOException {
    new InstanceFile(staged().directory()).save(Instance.unused(Fingerprints.of(dataDir, null)));
    List<Path> files;
    try (Stream<Path> children = Files.list(staged().directory())) {
      files = new ArrayList<>(children.toList());
    }
    // The identity goes last, because it marks the directory as initialized.
    files.sort(Comparator.comparing(p -> p.endsWith("identity")));
    for (Path file : files) {
      if (file.endsWith("identity")) {
        SecretFiles.force(dataDir);
      }
      Files.move(file, dataDir.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
    }
    committed = true;
    SecretFiles.force(dataDir);
    Path parent = dataDir.getParent();
    if (!existed && parent != null) {
      SecretFiles.force(parent);
    }
  }

  /** Removes uncommitted files. */
  @Override
  public void close() throws IOException {
    if (lock == null) {
      return;
    }
    HostFiles.deleteTree(staged().directory());
    if (!committed) {
      Files.deleteIfExists(dataDir.resolve(DirectoryLock.FILE));
      if (!existed) {
        Files.deleteIfExists(dataDir);
      }
    }
    lock.close();
  }
}
