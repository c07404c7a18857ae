package io.weft.runtimes.docker.engine;

import io.weft.node.dns.state.ResolvConf;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * Reads Docker's {@code --dns} settings. A container can edit its resolv.conf, so that is no
 * source.
 */
public final class NameServers {
  private NameServers() {}

  public static List<InetAddress> ofContainer(JsonNode details) {
    return ResolvConf.servers(
        details.at("/HostConfig/Dns").valueStream().map(item -> item.asString("")));
  }

  /**
   * Reads the engine's default DNS servers from its flags or daemon.json, since the API omits them.
   */
  static List<InetAddress> ofEngine(EngineLocator engine) {
    try {
      return ResolvConf.servers(
          engine.locate().setting("dns").flatMap(list -> Stream.of(list.split(",", -1))));
    } catch (IOException e) {
      LoggerFactory.getLogger(NameServers.class)
          .info("event=docker-dns-default-unknown cause=\"{}\"", e.toString());
      return List.of();
    }
  }
}
