package io.weft.node.dns;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.dns.wire.Query;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicInteger;

/** A DNS server that gives one address for every name, over UDP and TCP. */
final class UpstreamServer implements AutoCloseable {
  static final String ADDRESS = "192.0.2.7";

  private static final byte[] RECORD = HexFormat.of().parseHex("c00c000100010000003c0004c0000207");

  final AtomicInteger datagrams = new AtomicInteger();

  private final DatagramSocket udp;
  private final ServerSocket tcp;

  UpstreamServer(NetworkNamespace namespace, String ip, int port) {
    InetAddress address = InetAddress.ofLiteral(ip);
    udp = namespace.call(() -> new DatagramSocket(port, address));
    tcp = namespace.call(() -> new ServerSocket(port, 0, address));
    Thread.startVirtualThread(this::serveUdp);
    Thread.startVirtualThread(this::serveTcp);
  }

  private void serveUdp() {
    try {
      while (true) {
        DatagramPacket packet = new DatagramPacket(new byte[512], 512);
        udp.receive(packet);
        datagrams.incrementAndGet();
        packet.setData(respond(packet.getData()));
        udp.send(packet);
      }
    } catch (IOException e) {
      // Closed by the test.
    }
  }

  private void serveTcp() {
    while (!tcp.isClosed()) {
      try (Socket client = tcp.accept()) {
        DataInputStream in = new DataInputStream(client.getInputStream());
        byte[] response = respond(in.readNBytes(in.readUnsignedShort()));
        DataOutputStream out = new DataOutputStream(client.getOutputStream());
        out.writeShort(response.length);
        out.write(response);
      } catch (IOException e) {
        // Closed by the test or the client.
      }
    }
  }

  private static byte[] respond(byte[] query) {
    int end = Query.HEADER_BYTES;
    while (query[end] != 0) {
      end += query[end] + 1;
    }
    end += 5; // root label, type, class
    return ByteBuffer.allocate(end + RECORD.length)
        .put(query, 0, end)
        .put(RECORD)
        .put(2, HexFormat.of().parseHex("81800001000100000000"))
        .array();
  }

  @Override
  public void close() throws IOException {
    udp.close();
    tcp.close();
  }
}
