package io.weft.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.view.ContainerStatsView;
import io.weft.node.testing.Netns;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.records.EndpointRecord;
import io.weft.testing.Prerequisite;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ContainerStatsTest {
  @Test
  void eachContainersNamespaceIsReadOnceAndNotKeptOpen(@TempDir Path directory) throws Exception {
    try (NetworkNamespace lossy = namespace();
        NetworkNamespace alias = NetworkNamespace.open(Path.of(path(lossy)));
        NetworkNamespace quiet = namespace()) {
      // Both ends of a veth count a packet that exceeds the peer's MTU. One name is not valid
      // UTF-8.
      Netns.sh(
          lossy,
          """
          ip link add out0 mtu 1500 type veth peer name "$(printf 'in\\377')" mtu 600
          ip link set "$(printf 'in\\377')" up
          ip link set out0 up
          ip address add 10.1.0.1/24 dev out0
          ip neighbour add 10.1.0.2 lladdr 02:00:00:00:00:02 dev out0
          """);
      try (DatagramSocket socket = lossy.call(DatagramSocket::new)) {
        for (int i = 0; i < 3; i++) {
          socket.send(
              new DatagramPacket(new byte[1000], 1000, InetAddress.ofLiteral("10.1.0.2"), 9));
        }
      }

      List<ContainerStatsView> stats =
          ContainerStats.read(
              List.of(
                  endpoint("sidecar", path(alias)),
                  endpoint("quiet", path(quiet)),
                  endpoint("app", path(lossy)),
                  endpoint("host", "/proc/self/ns/net"),
                  endpoint("joining", ""),
                  endpoint("stopped", directory.resolve("gone").toString()),
                  endpoint("unmounted", Files.createFile(directory.resolve("empty")).toString())));

      assertThat(stats)
          .containsExactly(
              new ContainerStatsView("app", "0123456789ab", 0, 0, 3, 3),
              new ContainerStatsView("quiet", "0123456789ab", 0, 0, 0, 0));
      assertThat(descriptorsOf(quiet)).isOne();
    }
  }

  private static NetworkNamespace namespace() {
    Prerequisite.requireNetworkSetup();
    try {
      return NetworkNamespace.createPrivate();
    } catch (MissingCapabilityException e) {
      throw Netns.skipOrFail(e);
    }
  }

  private static String path(NetworkNamespace namespace) {
    return "/proc/self/fd/" + namespace.fd();
  }

  private static long descriptorsOf(NetworkNamespace namespace) throws IOException {
    Path target = Files.readSymbolicLink(Path.of(path(namespace)));
    try (var descriptors = Files.list(Path.of("/proc/self/fd"))) {
      return descriptors.filter(descriptor -> leadsTo(descriptor, target)).count();
    }
  }

  private static boolean leadsTo(Path link, Path target) {
    try {
      return Files.readSymbolicLink(link).equals(target);
    } catch (IOException _) {
      return false; // closed since the listing
    }
  }

  private static LocalEndpoint endpoint(String name, String netns) {
    EndpointRecord record =
        new EndpointRecord(
            "0123456789abcdef",
            name,
            "n1",
            1,
            List.of(InetAddress.ofLiteral("10.42.0.1")),
            MacAddress.parse("02:00:00:00:00:01"),
            new TreeMap<>(),
            1);
    return new LocalEndpoint(record, "blue", netns, "eth0", true);
  }
}
