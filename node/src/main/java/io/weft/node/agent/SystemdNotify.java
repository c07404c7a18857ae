package io.weft.node.agent;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.Sockets;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.charset.StandardCharsets;
import org.slf4j.LoggerFactory;

/** Reports readiness to systemd; see sd_notify(3). The JDK has no Unix datagram sockets. */
final class SystemdNotify {
  private static final short AF_UNIX = 1;

  private SystemdNotify() {}

  static void ready() {
    String socket = System.getenv("NOTIFY_SOCKET");
    if (socket == null) {
      return;
    }
    byte[] path = socket.replaceFirst("^@", "\0").getBytes(StandardCharsets.UTF_8);
    int fd = Sockets.socket(AF_UNIX, Sockets.SOCK_DGRAM | Sockets.SOCK_CLOEXEC, 0);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = arena.allocate(Short.BYTES + (long) path.length, Short.BYTES);
      address.set(ValueLayout.JAVA_SHORT, 0, AF_UNIX);
      address.asSlice(Short.BYTES).copyFrom(MemorySegment.ofArray(path));
      String message = "READY=1";
      Sockets.sendto(fd, arena.allocateFrom(message), message.length(), 0, address);
    } catch (LibcException e) {
      LoggerFactory.getLogger("weft").warn("event=notify-failed cause=\"{}\"", e.getMessage());
    } finally {
      Descriptors.close(fd);
    }
  }
}
