package io.weft.linux.netlink;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.Sockets;
import io.weft.linux.netns.NetworkNamespace;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.Predicate;

/**
 * A synchronous netlink socket in the opening thread's network namespace. Not thread-safe.
 *
 * <p>Responses are matched by sequence number, which skips leftovers of a failed request. Requests
 * time out after {@link #ANSWER_TIMEOUT_SECONDS}.
 */
public final class NetlinkSocket implements AutoCloseable {

  /** The message limit of a batch, whose acknowledgements must fit the receive buffer. */
  public static final int MAX_BATCH_MESSAGES = 64;

  public static final int MAX_BATCH_BYTES = 32 * 1024;

  public static final int MAX_DUMP_ATTEMPTS = 8;

  public static final int ANSWER_TIMEOUT_SECONDS = 10;

  /** The kernel's dumps come in datagrams of at most 32 KiB; a single object may need more. */
  private static final int RECEIVE_BYTES = 256 * 1024;

  private static final int SOCKET_BUFFER_BYTES = 1024 * 1024;
  private static final int SOCKADDR_NL_BYTES = 12;
  private static final int GROUPS_OFFSET = 8;
  private static final int SOL_SOCKET = 1;
  private static final int SO_RCVBUF = 8;
  private static final int SO_RCVTIMEO = 20;
  private static final int SOL_NETLINK = 270;
  private static final int NETLINK_CAP_ACK = 10;
  private static final int NETLINK_EXT_ACK = 11;
  private static final int NETLINK_GET_STRICT_CHK = 12;
  private static final int ERROR_MESSAGE = 1;

  /**
   * Buffers kept for reuse. Most sockets live for one request, and closing a shared arena
   * interrupts every thread.
   */
  private static final Queue<Buffers> SPARE = new ArrayBlockingQueue<>(2);

  private static final class Buffers {
    final Arena arena = Arena.ofShared();
    final MemorySegment send = arena.allocate(MAX_BATCH_BYTES, 8);
    final MemorySegment receive = arena.allocate(RECEIVE_BYTES, 8);
    final MemorySegment peer = arena.allocate(SOCKADDR_NL_BYTES, 8);
    final MemorySegment peerLength = arena.allocate(JAVA_INT);
  }

  private final int fd;
  private final Buffers buffers = Objects.requireNonNullElseGet(SPARE.poll(), Buffers::new);
  private int sequence;
  private boolean closed;

  private NetlinkSocket(int fd) {
    this.fd = fd;
  }

  /**
   * Opens a socket in the calling thread's network namespace; no privilege is needed for that.
   *
   * @param protocol {@link Netlink#PROTOCOL_ROUTE} or {@link Netlink#PROTOCOL_XFRM}
   * @throws LibcException EPROTONOSUPPORT when the kernel lacks the protocol
   */
  public static NetlinkSocket open(int protocol) {
    return new NetlinkSocket(bound(protocol, 0, ANSWER_TIMEOUT_SECONDS));
  }

  /** Opens a descriptor subscribed to a bitmask of multicast groups. */
  public static int bound(int protocol, int groups, int timeoutSeconds) {
    int fd = Sockets.socket(Sockets.AF_NETLINK, Sockets.SOCK_RAW | Sockets.SOCK_CLOEXEC, protocol);
    try (Arena local = Arena.ofConfined()) {
      Sockets.setsockopt(fd, SOL_NETLINK, NETLINK_EXT_ACK, 1);
      Sockets.setsockopt(fd, SOL_NETLINK, NETLINK_CAP_ACK, 1);
      Sockets.setsockopt(fd, SOL_SOCKET, SO_RCVBUF, SOCKET_BUFFER_BYTES);
      MemorySegment timeout = local.allocate(16, 8);
      timeout.set(JAVA_LONG, 0, timeoutSeconds);
      Sockets.setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, timeout);
      MemorySegment address = local.allocate(SOCKADDR_NL_BYTES, 8);
      address.set(JAVA_SHORT, 0, (short) Sockets.AF_NETLINK);
      address.set(JAVA_INT, GROUPS_OFFSET, groups);
      Sockets.bind(fd, address);
      return fd;
    } catch (RuntimeException e) {
      Descriptors.close(fd);
      throw e;
    }
  }

  /**
   * Sends requests in order and in batches, and waits for all acknowledgements. An error does not
   * stop later requests.
   *
   * @return each request's error, if any
   */
  public List<Optional<NetlinkException>> execute(List<MessageWriter> requests) {
    List<Optional<NetlinkException>> results = new ArrayList<>(requests.size());
    int next = 0;
    while (next < requests.size()) {
      int first = sequence + 1;
      int count = 0;
      int length = 0;
      while (next < requests.size() && count < MAX_BATCH_MESSAGES) {
        byte[] message = requests.get(next).finish(sequence + 1);
        if (length + message.length > MAX_BATCH_BYTES) {
          break;
        }
        MemorySegment.copy(message, 0, buffers().send, JAVA_BYTE, length, message.length);
        length += message.length;
        sequence++;
        count++;
        next++;
      }
      send(length);
      results.addAll(acknowledgements(first, count));
    }
    return results;
  }

  private List<Optional<NetlinkException>> acknowledgements(int first, int count) {
    List<Optional<NetlinkException>> results = new ArrayList<>(count);
    while (results.size() < count) {
      for (NetlinkMessage message : receive()) {
        // The kernel acknowledges each request in order.
        if (message.type() == Netlink.TYPE_ERROR && message.sequence() == first + results.size()) {
          results.add(refusal(message));
        }
      }
    }
    return results;
  }

  /**
   * Sends one request and waits for its acknowledgement.
   *
   * @throws NetlinkException when it is refused
   */
  public void execute(MessageWriter request) {
    Optional<NetlinkException> refused = execute(List.of(request)).getFirst();
    if (refused.isPresent()) {
      throw refused.get();
    }
  }

  /**
   * Fetches one object. The request must carry {@link Netlink#ACK}.
   *
   * @throws NetlinkException on an error; ENODEV or ENOENT if the object does not exist
   */
  public NetlinkMessage get(MessageWriter request) {
    sequence++;
    sendOne(request);
    NetlinkMessage answer = null;
    while (true) {
      for (NetlinkMessage message : receive()) {
        if (message.sequence() != sequence) {
          continue;
        }
        if (message.type() != Netlink.TYPE_ERROR) {
          answer = message;
          continue;
        }
        Optional<NetlinkException> refused = refusal(message);
        if (refused.isPresent()) {
          throw refused.get();
        }
        if (answer == null) {
          throw new NetlinkException(Errno.ENOENT, "received an acknowledgement but no response");
        }
        return answer;
      }
    }
  }

  /**
   * Dumps all objects of a kind, restarting if they change concurrently. The request must carry
   * {@link Netlink#DUMP}.
   *
   * @throws NetlinkException on an error, or after {@link #MAX_DUMP_ATTEMPTS} interruptions
   */
  public List<NetlinkMessage> dump(MessageWriter request) {
    return dump(request, Long.MAX_VALUE);
  }

  /**
   * A bounded {@link #dump(MessageWriter)}, for objects whose number an untrusted party controls.
   *
   * @throws NetlinkException EMSGSIZE above {@code maxBytes}; the rest is unread, so close the
   *     socket
   */
  public List<NetlinkMessage> dump(MessageWriter request, long maxBytes) {
    return dump(request, maxBytes, _ -> true);
  }

  /** Runs a dump request, keeping and counting only the wanted messages. */
  public List<NetlinkMessage> dump(
      MessageWriter request, long maxBytes, Predicate<NetlinkMessage> wanted) {
    for (int attempt = 1; attempt <= MAX_DUMP_ATTEMPTS; attempt++) {
      Optional<List<NetlinkMessage>> whole = dumpOnce(request, maxBytes, wanted);
      if (whole.isPresent()) {
        return whole.get();
      }
    }
    throw new NetlinkException(
        Errno.EAGAIN, "the dump was interrupted " + MAX_DUMP_ATTEMPTS + " times");
  }

  /** Turns on strict checking, without which the kernel ignores a route dump's filters. */
  public void setStrict(boolean on) {
    try {
      Sockets.setsockopt(fd, SOL_NETLINK, NETLINK_GET_STRICT_CHK, on ? 1 : 0);
    } catch (LibcException _) {
      // Before Linux 4.20, only the caller filters.
    }
  }

  private Optional<List<NetlinkMessage>> dumpOnce(
      MessageWriter request, long maxBytes, Predicate<NetlinkMessage> wanted) {
    sequence++;
    sendOne(request);
    List<NetlinkMessage> found = new ArrayList<>();
    boolean interrupted = false;
    long bytes = 0;
    while (true) {
      for (NetlinkMessage message : receive()) {
        if (message.sequence() != sequence) {
          continue;
        }
        if (bytes > maxBytes) {
          throw new NetlinkException(Errno.EMSGSIZE, "a dump of over " + maxBytes + " octets");
        }
        interrupted |= (message.flags() & Netlink.DUMP_INTERRUPTED) != 0;
        switch (message.type()) {
          case Netlink.TYPE_ERROR, Netlink.TYPE_DONE -> {
            Optional<NetlinkException> refused = refusal(message);
            if (refused.isPresent()) {
              throw refused.get();
            }
            return interrupted ? Optional.empty() : Optional.of(found);
          }
          default -> {
            if (wanted.test(message)) {
              bytes += MessageWriter.HEADER_BYTES + message.payload().limit();
              found.add(message);
            }
          }
        }
      }
    }
  }

  /** Runs a task in this socket's network namespace. Needs CAP_NET_ADMIN there. */
  public void runInNamespace(Runnable task) {
    try (NetworkNamespace own = NetworkNamespace.ofSocket(fd);
        NetworkNamespace current = NetworkNamespace.current()) {
      if (own.sameAs(current)) {
        task.run();
      } else {
        own.run(task);
      }
    }
  }

  private void sendOne(MessageWriter request) {
    byte[] message = request.finish(sequence);
    MemorySegment.copy(message, 0, buffers().send, JAVA_BYTE, 0, message.length);
    send(message.length);
  }

  /**
   * This socket's buffers. Throws after {@link #close}, since another socket may have reused them.
   */
  private Buffers buffers() {
    if (closed) {
      throw new IllegalStateException("the netlink socket is closed");
    }
    return buffers;
  }

  private void send(int length) {
    MemorySegment peer = buffers().peer;
    peer.fill((byte) 0);
    peer.set(JAVA_SHORT, 0, (short) Sockets.AF_NETLINK);
    long sent;
    do {
      sent = Sockets.trySendto(fd, buffers().send, length, 0, peer);
    } while (sent == -Errno.EINTR);
    if (sent < 0) {
      throw new LibcException("send to netlink", (int) -sent);
    }
  }

  /** Receives one datagram, skipping senders other than the kernel. */
  private List<NetlinkMessage> receive() {
    MemorySegment receiveBuffer = buffers().receive;
    MemorySegment peer = buffers.peer;
    MemorySegment peerLength = buffers.peerLength;
    while (true) {
      peerLength.set(JAVA_INT, 0, SOCKADDR_NL_BYTES);
      long length =
          Sockets.tryRecvfrom(
              fd, receiveBuffer, RECEIVE_BYTES, Sockets.MSG_TRUNC, peer, peerLength);
      if (length == -Errno.EINTR) {
        continue;
      }
      if (length == -Errno.EAGAIN) {
        throw new NetlinkException(
            Errno.ETIMEDOUT, "no response within " + ANSWER_TIMEOUT_SECONDS + " s");
      }
      if (length < 0) {
        throw new LibcException("receive from netlink", (int) -length);
      }
      if (length > RECEIVE_BYTES) {
        throw new MalformedMessageException("a netlink datagram of " + length + " octets");
      }
      if (peer.get(JAVA_INT, 4) == 0) { // nl_pid 0: from the kernel
        return NetlinkMessage.split(receiveBuffer.asSlice(0, length).toArray(JAVA_BYTE));
      }
    }
  }

  /** Decodes an NLMSG_ERROR or NLMSG_DONE; empty on success. */
  static Optional<NetlinkException> refusal(NetlinkMessage message) {
    if (message.payload().limit() < 4) {
      return Optional.empty();
    }
    int error = message.payload().getInt(0);
    if (error >= 0) {
      return Optional.empty();
    }
    return Optional.of(new NetlinkException(-error, explanation(message)));
  }

  private static String explanation(NetlinkMessage message) {
    if ((message.flags() & Netlink.ACK_ATTRIBUTES) == 0) {
      return "";
    }
    int fixed = 4;
    if (message.type() == Netlink.TYPE_ERROR) {
      boolean capped = (message.flags() & Netlink.CAPPED) != 0;
      fixed += capped ? MessageWriter.HEADER_BYTES : message.payload().getInt(4);
    }
    return message.attributes(fixed).string(ERROR_MESSAGE, "");
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      Descriptors.close(fd);
      if (!SPARE.offer(buffers)) {
        buffers.arena.close();
      }
    }
  }
}
