package io.weft.identity.serve;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;

/** gRPC's encoding of responses in HTTP/2. */
final class Grpc {
  static final String CONTENT_TYPE = "application/grpc";
  private static final int PREFIX_BYTES = 5;
  private static final int MAX_REASON_BYTES = 1_024;

  private Grpc() {}

  static boolean isCall(Http2Headers request) {
    return AsciiString.contentEquals("POST", request.method())
        && String.valueOf(request.get("content-type")).startsWith(CONTENT_TYPE);
  }

  static Http2Headers headers() {
    return new DefaultHttp2Headers().status("200").set("content-type", CONTENT_TYPE);
  }

  /** An uncompressed message after its length. */
  static ByteBuf frame(ByteString message) {
    ByteBuf prefix = Unpooled.buffer(PREFIX_BYTES).writeByte(0).writeInt(message.size());
    return Unpooled.wrappedBuffer(prefix, Unpooled.wrappedBuffer(message.asReadOnlyByteBuffer()));
  }

  /** Adds the status, and the reason in percent-encoding. */
  static Http2Headers withStatus(Http2Headers headers, Status status, String reason) {
    StringBuilder text = new StringBuilder();
    for (byte octet : reason.getBytes(StandardCharsets.UTF_8)) {
      if (text.length() < MAX_REASON_BYTES) {
        boolean plain = octet >= ' ' && octet <= '~' && octet != '%';
        text.append(plain ? Character.toString(octet) : "%%%02X".formatted(octet));
      }
    }
    return headers.setInt("grpc-status", status.code).set("grpc-message", text.toString().strip());
  }
}
