package io.weft.lab.acceptance;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.netns.NetworkNamespace;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A backend. It responds to each line and datagram with its name and the client's address, and to
 * an HTTP request with {@link #status}.
 */
public final class TestBackend implements AutoCloseable {
  public static final int PORT = 8080;

  volatile int status = 200;
  private final String name;
  private final ServerSocket tcp;
  private final DatagramSocket udp;
  private final List<Thread> listeners;
  private final Set<Socket> clients = ConcurrentHashMap.newKeySet();

  private interface Task {
    void run() throws IOException;
  }

  TestBackend(AcceptanceLab.Attached endpoint) {
    this(endpoint.view().name(), endpoint.netns());
  }

  public TestBackend(String name, Path netns) {
    this.name = name;
    try (NetworkNamespace inside = NetworkNamespace.open(netns)) {
      tcp = inside.call(() -> new ServerSocket(PORT));
      udp = inside.call(() -> new DatagramSocket(PORT));
    }
    listeners = List.of(start(this::accept), start(this::receive));
  }

  private void accept() throws IOException {
    while (true) {
      Socket client = tcp.accept();
      clients.add(client);
      start(() -> serve(client));
    }
  }

  private void serve(Socket client) throws IOException {
    try (client) {
      BufferedReader in =
          new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII));
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (line.startsWith("GET /healthz ")) {
          client.getOutputStream().write(("HTTP/1.0 " + status + " \r\n\r\n").getBytes(US_ASCII));
          return;
        }
        client.getOutputStream().write(response(client.getInetAddress()));
      }
    } finally {
      clients.remove(client);
    }
  }

  /** Resets open connections. One that a policy cut would stay open, and block a later drain. */
  void disconnect() {
    for (Socket client : clients) {
      try (client) {
        client.setSoLinger(true, 0);
      } catch (IOException _) {
        // It has just closed.
      }
    }
  }

  private void receive() throws IOException {
    while (true) {
      DatagramPacket packet = new DatagramPacket(new byte[1], 1);
      udp.receive(packet);
      packet.setData(response(packet.getAddress()));
      udp.send(packet);
    }
  }

  private byte[] response(InetAddress client) {
    return (name + " " + IpAddress.of(client) + "\n").getBytes(US_ASCII);
  }

  private static Thread start(Task task) {
    return Thread.startVirtualThread(() -> {
      try {
        task.run();
      } catch (IOException _) {
        // The socket was closed.
      }
    });
  }

  @Override
  public void close() throws IOException {
    tcp.close();
    disconnect();
    udp.close();
    try {
      for (Thread listener : listeners) {
        listener.join(); // a port stays bound until its blocked call returns
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
