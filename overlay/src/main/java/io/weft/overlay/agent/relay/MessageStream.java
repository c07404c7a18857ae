package io.weft.overlay.agent.relay;

import com.google.protobuf.ByteString;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.transport.Transport;
import io.weft.security.identity.CertifiedRole;
import io.weft.security.identity.NodeId;
import io.weft.security.tls.SecureStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Frames a link's messages in a {@link SecureStream}: a 32-bit length, the channel, the message.
 */
final class MessageStream {
  private static final int HEADER_BYTES = Integer.BYTES + 1;
  private static final int CHUNK_BYTES = 16 * 1024;

  private final SecureStream stream;
  private ByteString unread = ByteString.EMPTY;

  MessageStream(SecureStream stream) {
    this.stream = stream;
  }

  @Nullable NodeId peer() {
    return stream.peer();
  }

  Optional<CertifiedRole> peerRole() {
    return stream.peerRole();
  }

  /** The handshake messages to send; may be empty. */
  byte[] flush() throws IOException {
    return stream.wrap(new byte[0]);
  }

  void write(Channel channel, byte[] message, Consumer<byte[]> chunks) throws IOException {
    byte[] frame =
        ByteBuffer.allocate(HEADER_BYTES + message.length)
            .putInt(message.length)
            .put((byte) channel.code())
            .put(message)
            .array();
    for (int at = 0; at < frame.length; at += CHUNK_BYTES) {
      chunks.accept(
          stream.wrap(Arrays.copyOfRange(frame, at, Math.min(frame.length, at + CHUNK_BYTES))));
    }
  }

  void receive(ByteString chunk) throws IOException {
    unread = unread.concat(ByteString.copyFrom(stream.unwrap(chunk.toByteArray())));
  }

  /** Delivers the complete messages, skipping the channels of a newer peer. */
  void read(BiConsumer<Channel, byte[]> receiver) throws IOException {
    while (unread.size() >= HEADER_BYTES) {
      int length = unread.substring(0, Integer.BYTES).asReadOnlyByteBuffer().getInt();
      if (length < 0 || length > Transport.MAX_MESSAGE_BYTES) {
        throw new IOException("the peer sent an oversized message");
      }
      if (unread.size() < HEADER_BYTES + length) {
        return;
      }
      Channel channel = Channel.ofCode(unread.byteAt(Integer.BYTES));
      byte[] message = unread.substring(HEADER_BYTES, HEADER_BYTES + length).toByteArray();
      unread = unread.substring(HEADER_BYTES + length);
      if (channel != null) {
        receiver.accept(channel, message);
      }
    }
  }
}
