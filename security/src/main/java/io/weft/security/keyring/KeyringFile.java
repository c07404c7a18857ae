package io.weft.security.keyring;

import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.TreeMap;

/**
 * Stores gossip secrets atomically with mode 0600. The text has one line each for the format
 * version, the active epoch, the revision and every secret.
 */
public final class KeyringFile {
  private static final String HEAD = "weft-gossip-keys 1";

  private KeyringFile() {}

  /**
   * Replaces the file.
   *
   * @throws IOException if the write fails; the old content remains
   */
  public static void save(Path file, GossipKeys keys) throws IOException {
    SecretFiles.write(file, encode(keys));
  }

  /**
   * Loads the secrets.
   *
   * @throws NoSuchFileException if the file is missing
   * @throws IOException if it is unreadable or malformed; the message never contains a secret
   */
  public static GossipKeys load(Path file) throws IOException {
    try {
      return decode(SecretFiles.read(file));
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " is not a gossip keyring: " + e.getMessage(), e);
    }
  }

  /** Returns the file format, which is also sent over TLS to joining and returning hosts. */
  public static byte[] encode(GossipKeys keys) {
    StringBuilder text =
        new StringBuilder(HEAD)
            .append("\nseal ")
            .append(keys.sealEpoch())
            .append("\nrevision ")
            .append(keys.revision());
    keys.secrets()
        .forEach((epoch, secret) ->
            text.append("\nkey ")
                .append(epoch)
                .append(' ')
                .append(HexFormat.of().formatHex(secret)));
    return text.append('\n').toString().getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Parses the output of {@link #encode}.
   *
   * @throws IllegalArgumentException if it is malformed; the message never contains a secret
   */
  public static GossipKeys decode(byte[] text) {
    String[] lines = new String(text, StandardCharsets.US_ASCII).split("\n", -1);
    if (!lines[0].equals(HEAD)) {
      throw new IllegalArgumentException("line 1 is not '" + HEAD + "'");
    }
    int sealEpoch = -1;
    long revision = 0;
    TreeMap<Integer, byte[]> secrets = new TreeMap<>();
    for (int i = 1; i < lines.length; i++) {
      String[] words = lines[i].split(" ", -1);
      try {
        if (words[0].equals("seal") && words.length == 2) {
          sealEpoch = Integer.parseInt(words[1]);
        } else if (words[0].equals("revision") && words.length == 2) {
          revision = Long.parseLong(words[1]);
        } else if (words[0].equals("key") && words.length == 3) {
          secrets.put(Integer.parseInt(words[1]), HexFormat.of().parseHex(words[2]));
        } else if (!lines[i].isEmpty()) {
          throw new IllegalArgumentException("unknown keyword");
        }
      } catch (IllegalArgumentException e) {
        // Omit the cause, whose message may contain the secret.
        throw new IllegalArgumentException("line " + (i + 1) + " cannot be read");
      }
    }
    return new GossipKeys(secrets, sealEpoch, revision);
  }
}
