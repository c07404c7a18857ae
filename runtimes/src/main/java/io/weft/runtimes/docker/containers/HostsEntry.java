package io.weft.runtimes.docker.containers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.Arrays;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;

/**
 * The line for a container's own IPv4 address in its hosts file. The container can write that file,
 * so its content is only compared with this line, and all other bytes are kept.
 *
 * @param line one character for each byte, with the newline
 */
record HostsEntry(Path file, String line) {
  static final int MAX_FILE_BYTES = 1 << 20;

  /** The entry that Docker writes on a bridge, given the container's {@code Config}. */
  static HostsEntry of(Path file, JsonNode config, InetAddress address) {
    String domain = config.path("Domainname").asString("");
    String full = config.path("Hostname").asString("") + (domain.isEmpty() ? "" : "." + domain);
    int dot = full.indexOf('.');
    String names = dot < 0 ? full : full + " " + full.substring(0, dot);
    String line = address.getHostAddress() + "\t" + names + "\n";
    return new HostsEntry(file, new String(line.getBytes(UTF_8), ISO_8859_1));
  }

  /** Replaces the entry's IPv4-mapped form. */
  void unmap() throws IOException {
    edit(text -> replaceLine(text, "::ffff:" + line, line));
  }

  void addIfMissing() throws IOException {
    edit(text -> {
      String separator = text.isEmpty() || text.endsWith("\n") ? "" : "\n";
      return ("\n" + text).contains("\n" + line) ? text : text + separator + line;
    });
  }

  void remove() throws IOException {
    edit(text -> replaceLine(text, line, ""));
  }

  private static String replaceLine(String text, String from, String to) {
    return ("\n" + text).replace("\n" + from, "\n" + to).substring(1);
  }

  /** Edits in place, since the container's bind mount would not follow a rename. */
  private void edit(UnaryOperator<String> change) throws IOException {
    if (!Files.isRegularFile(file, NOFOLLOW_LINKS)) {
      throw new IOException(file + " is not a regular file");
    }
    try (FileChannel channel = open()) {
      byte[] before = Channels.newInputStream(channel).readNBytes(MAX_FILE_BYTES + 1);
      if (before.length > MAX_FILE_BYTES) {
        throw new IOException("the file is larger than 1 MiB");
      }
      byte[] after = change.apply(new String(before, ISO_8859_1)).getBytes(ISO_8859_1);
      int start = Arrays.mismatch(before, after);
      if (start >= 0) {
        Channels.newOutputStream(channel.position(start)).write(after, start, after.length - start);
        channel.truncate(after.length);
      }
    }
  }

  /**
   * Under userns-remap, the file belongs to the container's root. The agent has CAP_CHOWN but not
   * CAP_DAC_OVERRIDE, so it owns the file while it opens it.
   */
  private FileChannel open() throws IOException {
    UserPrincipal owner = Files.getOwner(file);
    Files.setOwner(file, Files.getOwner(Path.of("/proc/self")));
    try {
      return FileChannel.open(file, READ, WRITE, NOFOLLOW_LINKS);
    } finally {
      Files.setOwner(file, owner);
    }
  }
}
