package io.weft.gossip.transport;

import io.weft.gossip.PeerAddress;
import io.weft.security.PublicApi;
import io.weft.security.identity.NodeId;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Datagrams and authenticated links. Methods neither block on the network nor throw network errors,
 * which go to the {@link TransportListener}.
 */
@PublicApi
public interface Transport extends AutoCloseable {

  /** Maximum message size on a link. */
  int MAX_MESSAGE_BYTES = 4 * 1024 * 1024;

  /** How long a port check waits for a connection before it reports silence. */
  int PORT_SILENCE_MILLIS = 400;

  /** Maximum message size from a peer without a certificate. */
  int MAX_ANONYMOUS_MESSAGE_BYTES = 64 * 1024;

  /** Maximum datagram size. The sender must consider the path MTU. */
  int MAX_DATAGRAM_BYTES = 16 * 1024;

  /** Starts receiving. The listener is called on transport threads and must not block. */
  void start(TransportListener listener);

  /** Sends a best-effort datagram. */
  void sendDatagram(PeerAddress to, byte[] payload);

  /**
   * Opens a link, resulting in {@link TransportListener#dialed} or {@link
   * TransportListener#dialFailed}.
   *
   * @param linkId even, below 2^62 and never reused; accepted links have odd IDs
   * @param expected the required peer; null accepts any cluster member
   */
  void dial(long linkId, PeerAddress to, @Nullable NodeId expected);

  /**
   * Sends a message in order, or drops it if the link is not open. Closes the link if its outbound
   * queue overflows.
   */
  void send(long linkId, Channel channel, byte[] payload);

  /**
   * Closes a link after earlier sends. If it was open, {@link TransportListener#closed} follows.
   */
  void close(long linkId);

  /** The thread that reads and writes an open link, if there is one. Its tasks must not block. */
  default Optional<Executor> executor(long linkId) {
    return Optional.empty();
  }

  /** Returns the bound address and port. */
  PeerAddress localAddress();

  /** Closes all sockets. The listener is not called after this returns. */
  @Override
  void close();
}
