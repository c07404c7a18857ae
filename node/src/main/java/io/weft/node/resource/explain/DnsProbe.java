package io.weft.node.resource.explain;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.linux.ip.IpAddress;
import io.weft.node.api.view.StepView;
import io.weft.node.dns.wire.Answer;
import io.weft.node.dns.wire.Query;
import io.weft.node.dns.wire.Response;
import io.weft.overlay.input.Nearest;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/** Looks a name up with the resolver of the calling thread's namespace. */
public final class DnsProbe {
  private static final InetSocketAddress RESOLVER =
      new InetSocketAddress(InetAddress.ofLiteral("127.0.0.11"), 53);
  private static final int TIMEOUT_MILLIS = 5_000;
  private static final int MAX_QUERY_BYTES = 512;
  private static final String MALFORMED = "a malformed response";

  private DnsProbe() {}

  /** A recursive query with ID 1. */
  public static ByteBuffer query(String name, DnsRecordType type) {
    ByteBuffer query =
        ByteBuffer.allocate(MAX_QUERY_BYTES)
            .put(HexFormat.of().parseHex("000101000001000000000000"));
    for (String label : (name + ".").split("\\.", -1)) {
      query.put((byte) label.length()).put(label.getBytes(StandardCharsets.US_ASCII));
    }
    return query.putShort((short) type.intValue()).putShort((short) 1).flip();
  }

  /** Finds the first IPv4 address, or else the first IPv6 address. */
  static CheckResponse lookUp(String name, Topology topology) {
    String result = "no address";
    try {
      for (DnsRecordType type : List.of(DnsRecordType.A, DnsRecordType.AAAA)) {
        ByteBuf response = exchange(query(name, type));
        int code = response.getByte(3) & 0xf;
        if (code != 0) {
          result = DnsResponseCode.valueOf(code).toString();
          break;
        }
        Query sent = Query.parse(Unpooled.wrappedBuffer(query(name, type)));
        Response parsed = sent == null ? null : Response.read(sent, response);
        Answer answer = parsed == null ? null : parsed.answer();
        if (answer == null) {
          result = MALFORMED;
        } else if (!answer.addresses().isEmpty()) {
          IpAddress address = IpAddress.of(answer.addresses().getFirst());
          return new CheckResponse(
              List.of(step(name).met(name + " is " + address)), List.of(), address.toString());
        }
      }
    } catch (IOException _) {
      return CheckResponse.of(
          failure(
              name,
              "the source's resolver at 127.0.0.11 does not respond",
              "attach the source with --dns, and check the host's DNS servers",
              topology));
    } catch (IndexOutOfBoundsException _) {
      result = MALFORMED;
    }
    return CheckResponse.of(
        failure(name, "its lookup returned " + result, "check the host's DNS servers", topology));
  }

  /** Reports a failed lookup and suggests a similar name, since it may be a misspelled endpoint. */
  static StepView failure(String name, String cause, String remedy, Topology topology) {
    return step(name)
        .failed(
            "unknown name '" + name + "': " + cause,
            "see 'weft endpoints'; for an outside domain, "
                + remedy
                + Nearest.hint(name, topology.names()));
  }

  private static Expectation step(String name) {
    return new Expectation("resolve", "'" + name + "' is an endpoint, or a domain with an address");
  }

  /** Sends a query over TCP, so that the response is not truncated. */
  private static ByteBuf exchange(ByteBuffer query) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(RESOLVER, TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      int length = query.remaining();
      socket
          .getOutputStream()
          .write(
              ByteBuffer.allocate(Short.BYTES + length)
                  .putShort((short) length)
                  .put(query)
                  .array());
      DataInputStream in = new DataInputStream(socket.getInputStream());
      return Unpooled.wrappedBuffer(in.readNBytes(in.readUnsignedShort()));
    }
  }
}
