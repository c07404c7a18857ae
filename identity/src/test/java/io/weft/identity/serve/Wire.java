package io.weft.identity.serve;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.weft.identity.proto.X509Svid;
import io.weft.identity.proto.X509SvidResponse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The client's side of HTTP/2 by hand, for what a gRPC library cannot be made to send. */
final class Wire {
  static final int DATA = 0;
  static final int HEADERS = 1;
  static final int RST_STREAM = 3;
  static final int SETTINGS = 4;
  static final int PING = 6;
  static final int GOAWAY = 7;
  static final int WINDOW_UPDATE = 8;
  static final int END_STREAM = 1;
  static final int END_HEADERS = 4;

  private final DefaultHttp2HeadersDecoder decoder = new DefaultHttp2HeadersDecoder();

  record Frame(int type, int stream, ByteBuffer payload, @Nullable Http2Headers headers) {
    String header(String name) {
      return headers == null ? "" : headers.get(name, "").toString();
    }

    /** A response's SPIFFE IDs, or the status that ends a call; empty for other frames. */
    String outcome() throws IOException {
      if (type != DATA) {
        return (header("grpc-status") + " " + header("grpc-message")).strip();
      }
      return X509SvidResponse.parseFrom(payload.duplicate().position(5)).getSvidsList().stream()
          .map(X509Svid::getSpiffeId)
          .collect(Collectors.joining(" "));
    }
  }

  /** Returns null at the end of the input. */
  @Nullable Frame read(InputStream in) throws IOException {
    ByteBuffer head = ByteBuffer.wrap(in.readNBytes(9));
    if (!head.hasRemaining()) {
      return null;
    }
    byte[] payload = in.readNBytes(head.getInt(0) >>> 8);
    int type = head.get(3);
    int stream = head.getInt(5);
    try {
      Http2Headers headers =
          type == HEADERS ? decoder.decodeHeaders(stream, Unpooled.wrappedBuffer(payload)) : null;
      return new Frame(type, stream, ByteBuffer.wrap(payload), headers);
    } catch (Http2Exception e) {
      throw new IOException(HexFormat.of().formatHex(join(head.array(), payload)), e);
    }
  }

  static byte[] preface() {
    return join(ascii("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"), frame(SETTINGS, 0, 0));
  }

  static byte[] fetch(int stream) {
    return join(begin(stream), frame(DATA, END_STREAM, stream, new byte[5]));
  }

  static byte[] begin(int stream) {
    return request(
        stream, Connection.FETCH_SVIDS, "application/grpc", "workload.spiffe.io", "true");
  }

  static byte[] request(int stream, String path, String type, String name, String value) {
    return frame(
        HEADERS,
        END_HEADERS,
        stream,
        field(":method", "POST"),
        field(":scheme", "http"),
        field(":path", path),
        field("content-type", type),
        field(name, value));
  }

  static byte[] frame(int type, int flags, int stream, byte[]... parts) {
    byte[] payload = join(parts);
    return ByteBuffer.allocate(9 + payload.length)
        .putInt(payload.length << 8 | type)
        .put((byte) flags)
        .putInt(stream)
        .put(payload)
        .array();
  }

  /** An HPACK literal without indexing. */
  private static byte[] field(String name, String value) {
    return join(new byte[1], literal(name), literal(value));
  }

  private static byte[] literal(String text) {
    int rest = text.length() - 127;
    byte[] length =
        rest < 0
            ? new byte[] {(byte) text.length()}
            : new byte[] {127, (byte) (rest | 128), (byte) (rest >> 7)};
    return join(length, ascii(text));
  }

  static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  static byte[] join(byte[]... parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    Arrays.stream(parts).forEach(all::writeBytes);
    return all.toByteArray();
  }
}
