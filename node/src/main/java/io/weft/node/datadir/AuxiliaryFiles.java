package io.weft.node.datadir;

import io.weft.overlay.agent.control.Instance;
import io.weft.security.files.SecretFiles;
import io.weft.security.token.InvalidTokenException;
import io.weft.security.token.JoinToken;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Checks the small files that an agent can start without. The caller holds the directory's lock.
 */
public final class AuxiliaryFiles {
  private interface Check {
    boolean passes(Path file) throws IOException, InvalidTokenException;
  }

  private AuxiliaryFiles() {}

  public static void setAsideDamaged(HostFiles files) throws IOException {
    Path data = files.directory();
    try {
      var _ = files.loadPeers();
    } catch (IOException _) {
      // Without the file, a host might found a second cluster.
      DamagedFiles.replace(files.peers(), PeersFile.write(List.of()));
    }
    check(data.resolve(LastUnderlay.NAME), _ -> LastUnderlay.load(data) != null);
    check(
        data.resolve(InstanceFile.NAME),
        _ -> !new InstanceFile(data).load().equals(Instance.UNKNOWN));
    for (String token : List.of(HostFiles.JOIN_TOKEN, HostFiles.WORKER_TOKEN)) {
      check(data.resolve(token), file -> !JoinToken.parse(text(file)).caFingerprint().isEmpty());
    }
    check(data.resolve(HostFiles.JOINED_CA), file -> text(file).matches("\\p{XDigit}{64}"));
    check(data.resolve(HostFiles.DISCOVERY_TOKEN), file -> text(file).matches("\\p{Graph}{64}"));
  }

  private static String text(Path file) throws IOException {
    return new String(SecretFiles.read(file), StandardCharsets.US_ASCII).strip();
  }

  private static void check(Path file, Check check) {
    try {
      if (Files.exists(file) && !check.passes(file)) {
        DamagedFiles.setAside(file);
      }
    } catch (IOException | InvalidTokenException _) {
      DamagedFiles.setAside(file);
    }
  }
}
