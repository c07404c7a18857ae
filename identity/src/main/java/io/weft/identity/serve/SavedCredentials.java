package io.weft.identity.serve;

import com.google.protobuf.ByteString;
import io.weft.identity.core.Credential;
import io.weft.identity.core.Grants;
import io.weft.identity.proto.X509Svid;
import io.weft.linux.files.StateFiles;
import io.weft.overlay.registry.Blob;
import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.LoggerFactory;

/**
 * Saves this host's credentials, so that an agent that restarts without a quorum can serve them.
 * Each identity has a file: a checksum, then an {@link X509Svid}. Not thread-safe.
 */
final class SavedCredentials {
  private final Path directory;
  private final Map<String, Credential> saved = new HashMap<>();

  SavedCredentials(Path directory) {
    this.directory = directory;
  }

  /** Skips what it cannot read, since a voter will sign a replacement. */
  SortedMap<String, Credential> load() {
    try {
      for (Path file : PemFiles.list(directory)) {
        load(file);
      }
    } catch (IOException e) {
      skip(directory, e);
    }
    return new TreeMap<>(saved);
  }

  private void load(Path file) {
    try {
      ByteBuffer bytes = ByteBuffer.wrap(SecretFiles.read(file));
      if (bytes.remaining() <= Integer.BYTES || bytes.getInt() != StateFiles.checksum(bytes)) {
        throw new IOException("wrong checksum");
      }
      X509Svid svid = X509Svid.parseFrom(bytes);
      Blob certificate = Blob.of(svid.getCertificate().toByteArray());
      Blob key = Blob.of(svid.getPrivateKey().toByteArray());
      saved.put(PemFiles.nameOf(file), new Credential(certificate, key));
    } catch (IOException e) {
      skip(file, e);
    }
  }

  private static void skip(Path path, IOException cause) {
    LoggerFactory.getLogger(SavedCredentials.class)
        .warn("event=svid-unreadable path={} cause=\"{}\"", path, cause.getMessage());
  }

  /** Leaves exactly these on disk, and no directory if there are none. */
  void save(Map<String, Grants.Svid> svids) throws IOException {
    saved.keySet().retainAll(svids.keySet());
    for (Path file : PemFiles.list(directory)) {
      if (!svids.containsKey(PemFiles.nameOf(file))) {
        Files.delete(file);
      }
    }
    for (var svid : svids.entrySet()) {
      Credential credential = svid.getValue().credential();
      if (!credential.equals(saved.get(svid.getKey()))) {
        SecretFiles.write(directory.resolve(svid.getKey()), encode(credential));
        saved.put(svid.getKey(), credential);
      }
    }
    if (svids.isEmpty()) {
      Files.deleteIfExists(directory);
    }
  }

  private static byte[] encode(Credential credential) {
    byte[] body =
        X509Svid.newBuilder()
            .setCertificate(ByteString.copyFrom(credential.certificate().toByteArray()))
            .setPrivateKey(ByteString.copyFrom(credential.privateKey().toByteArray()))
            .build()
            .toByteArray();
    return ByteBuffer.allocate(Integer.BYTES + body.length)
        .putInt(StateFiles.checksum(ByteBuffer.wrap(body)))
        .put(body)
        .array();
  }
}
