package io.weft.node.audit;

import io.weft.linux.files.StateFiles;
import io.weft.node.datadir.HostFiles;
import io.weft.security.audit.AuditLog.Link;
import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Locale;
import java.util.Set;

/**
 * The end of the synced chain. It lets the chain continue in an emptied log, and shows a log that
 * has lost its last entries. It may lag behind the log, but is never ahead.
 */
final class HeadFile {
  private final Path file;

  HeadFile(HostFiles files) {
    file = files.directory().resolve(HostFiles.AUDIT_HEAD);
  }

  /** Loads the chain's head. A power cut may tear the file, so an invalid one counts as missing. */
  Link load() {
    try {
      String text = new String(SecretFiles.read(file), StandardCharsets.US_ASCII);
      String[] words = text.split(" ", 3);
      Link head = words.length < 3 ? Link.START : new Link(Long.parseLong(words[0]), words[1]);
      return text.equals(format(head)) ? head : Link.START;
    } catch (IOException | NumberFormatException _) {
      return Link.START;
    }
  }

  /** Writes in place and does not sync, because the Raft log shares this disk. */
  void save(Link head) throws IOException {
    try (FileChannel out =
        FileChannel.open(
            file,
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))) {
      out.truncate(out.write(ByteBuffer.wrap(format(head).getBytes(StandardCharsets.US_ASCII))));
    }
  }

  private static String format(Link head) {
    String text = head.index() + " " + head.previous();
    int checksum = StateFiles.checksum(StandardCharsets.US_ASCII.encode(text));
    return String.format(Locale.ROOT, "%s %08x\n", text, checksum);
  }

  void sync() throws IOException {
    SecretFiles.force(file);
  }
}
