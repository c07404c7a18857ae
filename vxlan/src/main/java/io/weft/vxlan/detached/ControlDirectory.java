package io.weft.vxlan.detached;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * The directory of an encryptor's control socket. It is owner-only, since the socket carries keys.
 */
record ControlDirectory(Path path) {
  private static final String OWNER_ONLY = "rwx------";
  private static final long TIMEOUT_MILLIS = 10_000;

  Path socket() {
    return path.resolve("s"); // socket paths are limited to 107 bytes
  }

  ServerSocketChannel listen() throws IOException {
    if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
      Files.createDirectories(path.toAbsolutePath().getParent());
      Files.createDirectory(
          path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(OWNER_ONLY)));
    }
    requirePrivate();
    Files.deleteIfExists(socket());
    return ServerSocketChannel.open(StandardProtocolFamily.UNIX)
        .bind(UnixDomainSocketAddress.of(socket()));
  }

  ControlLink connect() throws IOException {
    return new ControlLink(channel());
  }

  private SocketChannel channel() throws IOException {
    requirePrivate();
    return SocketChannel.open(UnixDomainSocketAddress.of(socket()));
  }

  /**
   * Whether an encryptor responds on the socket. Waits for a greeting, since the kernel also
   * accepts connections for a frozen process.
   */
  boolean responds() {
    try (SocketChannel channel = channel();
        Selector selector = Selector.open()) {
      channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
      return selector.select(TIMEOUT_MILLIS) > 0 && channel.read(ByteBuffer.allocate(1)) > 0;
    } catch (IOException nobody) {
      return false;
    }
  }

  private void requirePrivate() throws IOException {
    PosixFileAttributes is =
        Files.readAttributes(path, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    if (!is.isDirectory()
        || !is.owner().equals(Files.getOwner(Path.of("/proc/self")))
        || !PosixFilePermissions.toString(is.permissions()).equals(OWNER_ONLY)) {
      throw new IOException(path + " is not a directory private to this user: remove it");
    }
  }

  /** Removes the directory if possible. Leftovers are harmless. */
  void remove() {
    boolean _ = socket().toFile().delete() && path.toFile().delete();
  }
}
