package io.weft.node.datadir;

import io.weft.gossip.IpText;
import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The local address and link of the last start, for a start before the network is up. */
public record LastUnderlay(InetAddress address, String device, int mtu) {
  static final String NAME = "underlay";

  /** Loads the record; null if the file is missing or damaged. */
  public static @Nullable LastUnderlay load(Path dataDir) {
    try {
      List<String> lines = Files.readAllLines(dataDir.resolve(NAME));
      return lines.size() < 3
          ? null
          : new LastUnderlay(
              InetAddress.ofLiteral(lines.get(0)), lines.get(1), Integer.parseInt(lines.get(2)));
    } catch (IOException | IllegalArgumentException _) {
      return null;
    }
  }

  public void save(Path dataDir) throws IOException {
    if (!equals(load(dataDir))) {
      String text = IpText.of(address) + "\n" + device + "\n" + mtu + "\n";
      SecretFiles.write(dataDir.resolve(NAME), text.getBytes(StandardCharsets.UTF_8));
    }
  }
}
