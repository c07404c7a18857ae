package io.weft.node.datadir;

import io.weft.security.files.SecretFiles;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A set of peers that the next agent needs for its inherited tunnels, one ID per line. */
public final class PeerIdFile {
  static final String ALIASED = "aliased-peers";
  static final String DETOURED = "detoured-peers";
  private static final Logger LOG = LoggerFactory.getLogger("weft");

  private final Path file;

  private PeerIdFile(Path file) {
    this.file = file;
  }

  public static PeerIdFile aliased(Path dataDir) {
    return new PeerIdFile(dataDir.resolve(ALIASED));
  }

  public static PeerIdFile detoured(Path dataDir) {
    return new PeerIdFile(dataDir.resolve(DETOURED));
  }

  /**
   * Loads the peer IDs. A damaged file reads as empty, which at worst interrupts tunnels until they
   * have new keys.
   */
  public List<NodeId> load() {
    try {
      return Files.exists(file)
          ? Files.readAllLines(file).stream().map(NodeId::new).toList()
          : List.of();
    } catch (IOException | IllegalArgumentException _) {
      LOG.warn("event=aliases-not-loaded cause=\"{} is damaged; ignoring it\"", file);
      DamagedFiles.setAside(file);
      return List.of();
    }
  }

  public void save(List<NodeId> peers) throws IOException {
    String lines = peers.stream().map(id -> id.hex() + "\n").collect(Collectors.joining());
    SecretFiles.write(file, lines.getBytes(StandardCharsets.UTF_8));
  }
}
