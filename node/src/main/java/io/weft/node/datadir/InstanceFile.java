package io.weft.node.datadir;

import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.Instance;
import io.weft.overlay.agent.control.Placement;
import io.weft.security.files.SecretFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** The record of where a data directory was last used. The caller holds the directory's lock. */
public record InstanceFile(Path dataDir) {
  static final String NAME = "instance";

  /** Where the directory is now. */
  public Placement here(@Nullable PeerAddress address) throws IOException {
    return Fingerprints.of(dataDir, address);
  }

  /** A missing or damaged record reads as {@link Instance#UNKNOWN}, which peers are asked about. */
  public Instance load() throws IOException {
    Properties fields = new Properties();
    try {
      fields.load(new ByteArrayInputStream(SecretFiles.read(dataDir.resolve(NAME))));
      return new Instance(
          new Placement(
              fields.getProperty("machine", ""),
              fields.getProperty("boot", ""),
              address(fields, "address")),
          Instance.State.valueOf(fields.getProperty("state", "")),
          Long.parseLong(fields.getProperty("epoch", "")),
          address(fields, "movedFrom"),
          Boolean.parseBoolean(fields.getProperty("restored")));
    } catch (NoSuchFileException | IllegalArgumentException e) {
      return Instance.UNKNOWN;
    }
  }

  private static @Nullable PeerAddress address(Properties fields, String key) {
    String text = fields.getProperty(key, "");
    return text.isEmpty() ? null : PeerAddress.parse(text);
  }

  public void save(Instance instance) throws IOException {
    Placement place = instance.placement();
    String text =
        "machine=%s\nboot=%s\naddress=%s\nstate=%s\nepoch=%s\nmovedFrom=%s\nrestored=%s\n"
            .formatted(
                place.machine(),
                place.boot(),
                Objects.toString(place.address(), ""),
                instance.state(),
                instance.epoch(),
                Objects.toString(instance.movedFrom(), ""),
                instance.restored());
    SecretFiles.write(dataDir.resolve(NAME), text.getBytes(StandardCharsets.US_ASCII));
  }

  /** Declares that this directory is the host, wherever else it may have run. */
  public void adopt() throws IOException {
    save(load().adoptedOn(here(null)));
  }
}
