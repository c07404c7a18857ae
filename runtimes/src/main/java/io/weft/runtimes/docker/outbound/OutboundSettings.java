package io.weft.runtimes.docker.outbound;

import io.weft.runtimes.docker.engine.Engine;
import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The options of {@code docker_gwbridge} that containers with one interface must follow too. They
 * are stored on disk, because a booting engine starts containers before it serves its API.
 *
 * @param binding the address of a {@code -p} that names none; empty for all addresses
 * @param mtu the limit for outbound packets, or 0
 * @param ipv6 whether containers get outbound IPv6
 * @param unsupported the options that only {@code docker_gwbridge} itself can honour
 */
record OutboundSettings(String binding, int mtu, boolean ipv6, List<String> unsupported) {
  /** The settings used until the engine reports its defaults. They keep ports on loopback. */
  private static final OutboundSettings UNKNOWN =
      new OutboundSettings("127.0.0.1", 0, false, List.of());

  private static final Logger LOG = LoggerFactory.getLogger(OutboundSettings.class);

  static OutboundSettings load(Path file) {
    try {
      JsonNode json = Engine.parse(SecretFiles.read(file));
      return new OutboundSettings(
          json.required("binding").asString(""),
          json.path("mtu").asInt(0),
          json.path("ipv6").asBoolean(false),
          json.path("unsupported").valueStream().map(item -> item.asString("")).toList());
    } catch (IOException | JacksonException _) {
      return UNKNOWN;
    }
  }

  void save(Path file) {
    ObjectNode json =
        Engine.JSON.createObjectNode().put("binding", binding).put("mtu", mtu).put("ipv6", ipv6);
    unsupported.forEach(json.putArray("unsupported")::add);
    try {
      SecretFiles.write(file, Engine.JSON.writeValueAsBytes(json));
    } catch (IOException e) {
      LOG.warn("event=docker-defaults-unsaved cause=\"{}\"", e.getMessage());
    }
  }
}
