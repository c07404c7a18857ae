package io.weft.node.services;

import io.weft.gossip.PeerAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.services.ServiceInput;
import io.weft.overlay.registry.Probe;
import io.weft.overlay.service.Connections;
import io.weft.overlay.service.ProbeOrder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs a health check inside an endpoint's network namespace. */
public final class BackendProbe {
  private static final int STATUS_LINE_BYTES = "HTTP/1.1 200".length();
  private static final Pattern STATUS_LINE = Pattern.compile("HTTP/1\\.[01] ([0-9]{3})");

  private BackendProbe() {}

  /** Starts a check and returns at once. The result follows within the check's timeout. */
  public static void start(ProbeOrder order, Consumer<HostInput> inputs) {
    Thread.startVirtualThread(() -> inputs.accept(resultOf(order)));
  }

  /**
   * Runs a check. The namespace is not kept open, since that would keep a dead container's
   * interfaces alive.
   */
  private static ServiceInput.Probed resultOf(ProbeOrder order) {
    try (NetworkNamespace namespace = NetworkNamespace.open(Path.of(order.netns()))) {
      return new ServiceInput.Probed(order, null, namespace.call(() -> run(order)));
    } catch (RuntimeException e) {
      return new ServiceInput.Probed(
          order, String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
    }
  }

  private static Connections run(ProbeOrder order) throws IOException {
    switch (order.check().probe()) {
      case Probe.None _ -> {}
      case Probe.Tcp(int port) -> {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
          connect(socket, order, port);
        }
      }
      case Probe.Udp(int port) -> {
        if (!SocketTable.hasUdpListener(port)) {
          throw new IOException("no socket is bound to the port");
        }
      }
      case Probe.Http http -> get(order, http);
      case Probe.Idle(List<Integer> ports) -> {
        return SocketTable.clients(ports);
      }
    }
    return Connections.NONE;
  }

  private static void connect(Socket socket, ProbeOrder order, int port) throws IOException {
    socket.connect(
        new InetSocketAddress(order.address(), port), (int) order.check().timeoutMillis());
  }

  /**
   * Sends an HTTP GET on a plain socket. The JDK's HTTP clients pool connections and threads, which
   * would cross namespaces.
   */
  private static void get(ProbeOrder order, Probe.Http http) throws IOException {
    long deadline =
        System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(order.check().timeoutMillis());
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      connect(socket, order, http.port());
      String request =
          "GET "
              + http.path()
              + " HTTP/1.1\r\nHost: "
              + new PeerAddress(order.address(), http.port())
              + "\r\nUser-Agent: weft-health\r\nConnection: close\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      Matcher line = STATUS_LINE.matcher(readStatusLine(socket, deadline));
      if (!line.matches()) {
        throw new IOException("no HTTP response");
      }
      int status = Integer.parseInt(line.group(1));
      if (status < 200 || status >= 400) {
        throw new IOException("HTTP status " + status);
      }
    }
  }

  /** Reads the status line, and also a short body so that the server logs no reset. */
  private static String readStatusLine(Socket socket, long deadlineNanos) throws IOException {
    byte[] response = new byte[16 * 1_024];
    int length = 0;
    try {
      for (int read = 1; read > 0 && System.nanoTime() - deadlineNanos < 0; ) {
        socket.setSoTimeout(
            (int) Math.max(1, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime())));
        read = socket.getInputStream().read(response, length, response.length - length);
        length += Math.max(0, read);
      }
    } catch (IOException e) {
      if (length < STATUS_LINE_BYTES) {
        throw e;
      }
    }
    return new String(response, 0, STATUS_LINE_BYTES, StandardCharsets.US_ASCII);
  }
}
