package io.weft.node.dns.standby;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.weft.node.dns.standby.proto.Saved;
import io.weft.overlay.registry.MalformedRegistryException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;

/**
 * The {@link Snapshot} beside an agent's API socket. It starts with its writer's token, and a
 * standby serves only while that stays the same. Later releases must keep the token first.
 */
public record SnapshotFile(Path socket) {
  private static final String FORMAT = "weft-dns-2";

  Path path() {
    return Path.of(socket + ".dns");
  }

  /** Exists once a standby serves. */
  Path readyMark() {
    return Path.of(path() + ".ready");
  }

  Path log() {
    return Path.of(path() + ".log");
  }

  /** Replaces the file atomically. It is not synced, since no container outlives the kernel. */
  void write(String token, Snapshot snapshot) throws IOException {
    Path next = Path.of(path() + ".new");
    Files.deleteIfExists(next);
    Files.createFile(
        next, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    try (OutputStream file = Files.newOutputStream(next)) {
      CodedOutputStream out = CodedOutputStream.newInstance(file);
      out.writeStringNoTag(token);
      out.writeStringNoTag(FORMAT);
      out.writeMessageNoTag(snapshot.encode());
      out.flush();
    }
    Files.move(next, path(), StandardCopyOption.ATOMIC_MOVE);
  }

  Snapshot read() throws IOException {
    var in = CodedInputStream.newInstance(Files.readAllBytes(path()));
    try {
      String _ = in.readString();
      if (!in.readString().equals(FORMAT)) {
        throw new IOException(path() + " has another release's format");
      }
      return Snapshot.decode(Saved.State.parseFrom(in.readByteBuffer()));
    } catch (MalformedRegistryException | RuntimeException e) {
      throw new IOException(path() + " is damaged: " + e.getMessage(), e);
    }
  }

  /** Empty if there is no file. */
  Optional<String> token() throws IOException {
    try (InputStream file = Files.newInputStream(path())) {
      return Optional.of(CodedInputStream.newInstance(file).readString());
    } catch (NoSuchFileException _) {
      return Optional.empty();
    }
  }

  /** Ends a standby that serves, and keeps the agent from leaving one. */
  public void delete() throws IOException {
    Files.deleteIfExists(path());
    Files.deleteIfExists(readyMark());
    Files.deleteIfExists(log());
  }
}
