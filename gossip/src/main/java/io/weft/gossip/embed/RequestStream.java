package io.weft.gossip.embed;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.weft.gossip.Request;
import io.weft.gossip.wire.proto.RequestFrame;
import io.weft.gossip.wire.proto.RequestPart;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Framing and flow control for the requests and responses on one link; see {@code requests.proto}.
 *
 * <p>Gossip shares the link, and would wait behind everything that the transport has queued. So
 * only a window of bytes is in flight, and the rest waits here. Large payloads travel in chunks,
 * which lets small ones pass them. Small ones share frames.
 */
final class RequestStream {
  static final int CHUNK_BYTES = 32 * 1024;
  static final int WINDOW_BYTES = 512 * 1024;

  /**
   * The least flow-control credit that is sent in a frame of its own. Less is piggybacked on the
   * next data frame.
   */
  private static final int CREDIT_BYTES = WINDOW_BYTES / 4;

  /** Makes empty messages count towards the limits. */
  private static final int OVERHEAD_BYTES = 64;

  /** A request or response, compared by identity. */
  static final class Message {
    final RequestPart.Kind kind;
    final long id;
    final String name;
    final int timeoutMillis;
    final byte[] payload;

    /** When to discard a queued response, so that a slow link carries only those still awaited. */
    long expiresNanos = Long.MAX_VALUE;

    boolean oneWay;
    boolean leaving;

    private int sentBytes;

    Message(RequestPart.Kind kind, long id, String name, int timeoutMillis, byte[] payload) {
      this.kind = kind;
      this.id = id;
      this.name = name;
      this.timeoutMillis = timeoutMillis;
      this.payload = payload;
    }

    private int cost() {
      return OVERHEAD_BYTES + name.length() + payload.length;
    }
  }

  private final SequencedSet<Message> small = new LinkedHashSet<>();
  private final SequencedSet<Message> large = new LinkedHashSet<>();
  private long queuedBytes;
  private int inFlightBytes;
  private int uncreditedBytes;
  private byte[] assembly = new byte[0];
  private int assembledBytes;
  private boolean peerFinished;

  void add(Message message) {
    queueOf(message).add(message);
    queuedBytes += message.cost();
  }

  /** Withdraws a message. Returns false if its last byte has already been sent. */
  boolean remove(Message message) {
    boolean queued = queueOf(message).remove(message);
    if (queued) {
      queuedBytes -= message.cost();
    }
    return queued;
  }

  private SequencedSet<Message> queueOf(Message message) {
    return message.payload.length > CHUNK_BYTES ? large : small;
  }

  boolean peerFinished() {
    return peerFinished;
  }

  /** Returns the frame that ends this side's requests. */
  static byte[] finishedFrame() {
    return RequestFrame.newBuilder().setFinished(true).build().toByteArray();
  }

  long queuedBytes() {
    return queuedBytes;
  }

  /** Whether all is sent, and the peer has credited as much of it as it ever will unprompted. */
  boolean flushed() {
    return queuedBytes == 0 && inFlightBytes < CREDIT_BYTES;
  }

  /** Returns the next frame to send, or null if there is none or the window is full. */
  byte @Nullable [] poll(long nowNanos) {
    discardExpired(small, nowNanos);
    discardExpired(large, nowNanos);
    boolean hasParts = queuedBytes > 0 && inFlightBytes < WINDOW_BYTES;
    if (!hasParts && uncreditedBytes < CREDIT_BYTES) {
      return null;
    }
    RequestFrame.Builder frame = RequestFrame.newBuilder().setCredit(uncreditedBytes);
    uncreditedBytes = 0;
    if (!hasParts) {
      return frame.build().toByteArray();
    }
    long before = queuedBytes;
    while (!small.isEmpty() && before - queuedBytes < CHUNK_BYTES) {
      frame.addParts(nextPart(small.getFirst()));
    }
    if (!large.isEmpty()) {
      frame.addParts(nextPart(large.getFirst()));
    }
    byte[] bytes = frame.build().toByteArray();
    inFlightBytes += bytes.length;
    return bytes;
  }

  private void discardExpired(SequencedSet<Message> queue, long nowNanos) {
    while (!queue.isEmpty() && queue.getFirst().expiresNanos <= nowNanos) {
      remove(queue.getFirst());
    }
  }

  private RequestPart nextPart(Message message) {
    int size = message.payload.length;
    int offset = message.sentBytes;
    int length = Math.min(CHUNK_BYTES, size - offset);
    message.sentBytes += length;
    if (message.sentBytes == size) {
      remove(message);
    }
    return RequestPart.newBuilder()
        .setKind(message.kind)
        .setId(message.id)
        .setName(message.name)
        .setTimeoutMillis(message.timeoutMillis)
        .setData(UnsafeByteOperations.unsafeWrap(message.payload, offset, length))
        .setSize(length == size ? 0 : size)
        .setOffset(offset)
        .setOneWay(message.oneWay)
        .setLeaving(message.leaving)
        .build();
  }

  /** Returns the messages that a received frame completes. */
  List<Message> receive(byte[] bytes) throws InvalidProtocolBufferException {
    CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
    in.enableAliasing(true); // saves a copy of each payload
    RequestFrame frame = RequestFrame.parser().parseFrom(in);
    if (frame.getCredit() < 0 || frame.getCredit() > inFlightBytes) {
      throw new InvalidProtocolBufferException("credit for bytes that were not sent");
    }
    inFlightBytes -= frame.getCredit();
    peerFinished |= frame.getFinished();
    if (frame.getPartsCount() > 0) {
      uncreditedBytes += bytes.length;
    }
    List<Message> complete = new ArrayList<>(frame.getPartsCount());
    for (RequestPart part : frame.getPartsList()) {
      byte[] payload = part.getSize() == 0 ? part.getData().toByteArray() : assemble(part);
      if (payload != null) {
        Message message =
            new Message(
                part.getKind(), part.getId(), part.getName(), part.getTimeoutMillis(), payload);
        message.oneWay = part.getOneWay();
        message.leaving = part.getLeaving();
        complete.add(message);
      }
    }
    return complete;
  }

  private byte @Nullable [] assemble(RequestPart chunk) throws InvalidProtocolBufferException {
    int size = chunk.getSize();
    if (chunk.getOffset() == 0 && size > 0 && size <= Request.MAX_PAYLOAD_BYTES) {
      assembly = new byte[size];
      assembledBytes = 0;
    }
    if (size != assembly.length
        || chunk.getOffset() != assembledBytes
        || chunk.getData().size() > size - assembledBytes) {
      throw new InvalidProtocolBufferException("a chunk is too large or out of sequence");
    }
    chunk.getData().copyTo(assembly, assembledBytes);
    assembledBytes += chunk.getData().size();
    if (assembledBytes < size) {
      return null;
    }
    byte[] payload = assembly;
    assembly = new byte[0];
    return payload;
  }
}
