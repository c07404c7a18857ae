package io.weft.runtimes.docker.containers;

import io.weft.linux.ip.IpAddress;
import io.weft.node.dns.HostEntries;
import io.weft.node.dns.state.ResolvConf;
import io.weft.runtimes.docker.engine.Engine;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Reads a container's {@code --add-host} settings, which Compose calls {@code extra_hosts}. */
final class ExtraHosts {
  private ExtraHosts() {}

  static Map<String, List<InetAddress>> of(JsonNode details, Engine engine) {
    return HostEntries.parse(
        details.at("/HostConfig/ExtraHosts").valueStream().map(item -> item.asString("")),
        () -> hostGateway(engine));
  }

  /** The engine's setting, which its API omits, or else the addresses of its default bridge. */
  private static List<InetAddress> hostGateway(Engine engine) {
    List<InetAddress> configured =
        ResolvConf.servers(
            Stream.of("host-gateway-ip", "host-gateway-ips").flatMap(engine::setting));
    if (!configured.isEmpty()) {
      return configured;
    }
    try {
      return Stream.ofNullable(
              NetworkInterface.getByName(engine.setting("bridge").findFirst().orElse("docker0")))
          .flatMap(NetworkInterface::inetAddresses)
          .filter(address -> !address.isLinkLocalAddress())
          .map(address -> IpAddress.of(address).toInetAddress())
          .toList();
    } catch (IOException _) {
      return List.of(); // HostEntries logs the entry
    }
  }
}
