package io.weft.node.audit;

import io.weft.node.datadir.DamagedFiles;
import io.weft.node.datadir.HostFiles;
import io.weft.security.audit.AuditLog;
import io.weft.security.audit.AuditLog.Link;
import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Writes one hash chain to a bounded number of files. Another program may move or empty the current
 * file at any time. Not thread-safe.
 */
public final class RotatingAuditLog implements AutoCloseable {
  static final int KEPT_PARTS = 9;
  private static final long MAX_BYTES = 10L << 20;

  private final HostFiles files;
  private final Path file;
  private final HeadFile head;
  private final long maxBytes;
  private @Nullable AuditLog log;

  /** The end of the chain when it was last synced. */
  private Link synced;

  // As this class left the file.
  private Map<String, Object> inode = Map.of();
  private long size;

  /** Creates a log that opens no file before the first write. */
  public RotatingAuditLog(HostFiles files) {
    this(files, MAX_BYTES);
  }

  RotatingAuditLog(HostFiles files, long maxBytes) {
    this.files = files;
    this.maxBytes = maxBytes;
    file = files.auditLog();
    head = new HeadFile(files);
    synced = head.load();
  }

  /** Writes all the entries that {@code entries} appends, or none. */
  public void write(Consumer<AuditLog> entries) throws IOException {
    AuditLog open = current();
    if (file.toFile().length() >= maxBytes) {
      rotate();
      open = current();
    }
    entries.accept(open);
    open.flush();
    size = file.toFile().length();
  }

  /** Syncs the entries, and leaves the head file to the next {@link #force}. */
  public void forceEntries() throws IOException {
    (log != null ? log : current()).force();
  }

  /** Syncs the entries and updates the head file. */
  public void force() throws IOException {
    sync(current());
  }

  private void sync(AuditLog open) throws IOException {
    open.force();
    if (!open.end().equals(synced)) {
      synced = open.end();
      head.save(synced);
    }
  }

  private AuditLog current() throws IOException {
    if (log != null && inode().equals(inode) && file.toFile().length() == size) {
      return log;
    }
    close();
    AuditLog open = open();
    log = open;
    inode = inode();
    SecretFiles.force(files.directory());
    if (Files.size(file) == 0 && synced.index() > 0) {
      // Keeps the chain verifiable after logrotate has deleted the files before this one.
      open.record("audit-log-continued", Map.of());
    }
    size = Files.size(file);
    return open;
  }

  private AuditLog open() throws IOException {
    try {
      return AuditLog.open(file, InstantSource.system(), synced);
    } catch (AuditLog.DamagedException e) {
      LoggerFactory.getLogger("weft").warn("event=audit-log-damaged cause=\"{}\"", e.getMessage());
      DamagedFiles.setAside(file);
      return AuditLog.open(file, InstantSource.system(), synced);
    }
  }

  private Map<String, Object> inode() throws IOException {
    try {
      return Files.readAttributes(file, "unix:dev,ino");
    } catch (NoSuchFileException _) {
      return Map.of();
    }
  }

  private void rotate() throws IOException {
    close();
    head.save(synced);
    head.sync();
    List<String> parts = files.auditParts();
    long last =
        parts.isEmpty()
            ? 0
            : Long.parseLong(parts.getLast().substring(HostFiles.AUDIT_PART.length()));
    Files.move(
        file,
        file.resolveSibling(String.format(Locale.ROOT, "%s%09d", HostFiles.AUDIT_PART, last + 1)));
    for (String old : parts.subList(0, Math.max(0, parts.size() + 1 - KEPT_PARTS))) {
      Files.deleteIfExists(file.resolveSibling(old));
    }
  }

  @Override
  public void close() throws IOException {
    AuditLog open = log;
    if (open != null) {
      log = null;
      try (open) {
        sync(open);
      }
    }
  }
}
