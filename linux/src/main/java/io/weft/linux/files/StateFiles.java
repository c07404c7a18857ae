package io.weft.linux.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.zip.CRC32C;

/** Atomic replacement and checksums. */
public final class StateFiles {
  private StateFiles() {}

  /**
   * Replaces a file atomically without syncing it. Use this only for state that need not survive a
   * reboot.
   */
  public static void replace(Path file, byte[] content) throws IOException {
    Path next = Files.write(Path.of(file + ".new"), content);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }

  /** The CRC-32C of the buffers' remaining bytes, which it does not consume. */
  public static int checksum(ByteBuffer... parts) {
    CRC32C crc = new CRC32C();
    for (ByteBuffer part : parts) {
      crc.update(part.duplicate());
    }
    return (int) crc.getValue();
  }
}
