package io.weft.node.dns.host;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.names.NameController;
import io.weft.overlay.dns.HostProbe;
import java.io.IOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs {@link HostProbe}s. */
public final class HostProber {
  private static final Logger LOG = LoggerFactory.getLogger(HostProber.class);
  private static final int TIMEOUT_MILLIS = 1_000;
  private static final int KEEPALIVE_MILLIS = 500;

  private HostProber() {}

  /** Starts a probe and returns at once. A timeout is not reported. */
  public static void start(HostProbe probe, Consumer<HostInput> inputs) {
    Thread.startVirtualThread(() -> {
      try {
        if (succeeds(probe)) {
          inputs.accept(new NameController.Responded(probe));
        }
      } catch (PortUnreachableException _) {
        inputs.accept(new NameController.PortClosed(probe.host()));
      } catch (IOException | RuntimeException e) {
        LOG.debug("event=host-probe-failed cause=\"{}\"", e.toString());
      }
    });
  }

  private static boolean succeeds(HostProbe probe) throws IOException {
    return switch (probe) {
      case HostProbe.Ping ping -> {
        try (NetworkNamespace namespace = NetworkNamespace.open(Path.of(ping.netns()))) {
          yield namespace.call(() -> ping.target().isReachable(TIMEOUT_MILLIS));
        }
      }
      case HostProbe.Ports ports -> {
        checkPorts(ports);
        yield true;
      }
    };
  }

  private static void checkPorts(HostProbe.Ports ports) throws IOException {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(new InetSocketAddress(ports.address(), ports.controlPort()), TIMEOUT_MILLIS);
    } catch (ConnectException _) {
      // A reset also shows that the kernel runs.
    }
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(ports.address(), ports.espPort());
      socket.setSoTimeout(KEEPALIVE_MILLIS);
      DatagramPacket keepalive = new DatagramPacket(new byte[] {(byte) 0xff}, 1); // RFC 3948
      socket.send(keepalive);
      socket.receive(keepalive);
    } catch (SocketTimeoutException _) {
      // An open port ignores it.
    }
  }
}
