package io.weft.runtimes.docker.networks;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.datadir.DamagedFiles;
import io.weft.overlay.agent.control.Storage;
import io.weft.overlay.registry.NetworkKind;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.Pool;
import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Maps each Docker network to its Weft network. Stored on disk, because the engine's API is not
 * available while it restarts its containers. Thread-safe.
 */
public final class Bindings {
  /**
   * One Docker network.
   *
   * @param networkId the Weft network
   * @param creator whether the Weft network was created for it, and so is removed with it
   * @param excluded addresses that no container may get
   * @param placeholders automatic subnets that Docker shows in place of the Weft network's
   * @param kind the Docker network's, which is fixed; null if an older release stored the binding
   * @param interfacePrefix see {@code EngineNetwork#interfacePrefix}
   */
  public record Binding(
      String networkId,
      boolean creator,
      List<IpAddress> excluded,
      List<IpPrefix> placeholders,
      @Nullable NetworkKind kind,
      String interfacePrefix) {}

  private static final Logger LOG = LoggerFactory.getLogger(Bindings.class);

  private final Path file;
  private volatile Map<String, Binding> byDockerId = Map.of();

  public Bindings(Path file) {
    this.file = file;
    try {
      if (Files.exists(file)) {
        Map<String, Binding> stored = new TreeMap<>();
        JsonNode json = Engine.parse(SecretFiles.read(file));
        if (!json.isObject()) {
          throw new IOException("not a JSON object");
        }
        json.forEachEntry((id, node) -> stored.put(id, read(node)));
        byDockerId = stored;
      }
    } catch (IOException | IllegalArgumentException | JacksonException _) {
      LOG.warn(
          "event=docker-state-damaged cause=\"cannot read {}; rebuilding it from the engine\"",
          file);
      DamagedFiles.setAside(file);
    }
  }

  private static Binding read(JsonNode node) {
    return new Binding(
        node.required("network").asString(""),
        node.path("creator").asBoolean(false),
        node.path("excluded").valueStream().map(ip -> IpAddress.parse(ip.asString(""))).toList(),
        node.path("placeholders").valueStream().map(cidr -> Pool.cidr(cidr.asString(""))).toList(),
        node.has("kind") ? NetworkKind.valueOf(node.path("kind").asString("")) : null,
        node.path("interfacePrefix").asString(""));
  }

  /** A snapshot, by Docker's network ID. */
  public Map<String, Binding> all() {
    return byDockerId;
  }

  /** Completes a binding that an older release stored. */
  synchronized void fillKind(String dockerId, NetworkKind kind) throws IOException {
    Binding old = byDockerId.get(dockerId);
    if (old != null && old.kind() == null) {
      set(
          dockerId,
          new Binding(
              old.networkId(), old.creator(), old.excluded(), old.placeholders(), kind, ""));
    }
  }

  /** Sets a binding, or removes it for null. */
  public synchronized void set(String dockerId, @Nullable Binding binding) throws IOException {
    Map<String, Binding> next = new TreeMap<>(byDockerId);
    next.compute(dockerId, (_, _) -> binding);
    if (next.equals(byDockerId)) {
      return;
    }
    ObjectNode json = Engine.JSON.createObjectNode();
    next.forEach((id, one) -> {
      ArrayNode excluded =
          json.putObject(id)
              .put("network", one.networkId())
              .put("creator", one.creator())
              .put("interfacePrefix", one.interfacePrefix())
              .putArray("excluded");
      one.excluded().forEach(ip -> excluded.add(ip.toString()));
      if (one.kind() != null) {
        json.withObjectProperty(id).put("kind", one.kind().name());
      }
      one.placeholders()
          .forEach(subnet ->
              json.withObjectProperty(id).withArrayProperty("placeholders").add(subnet.toString()));
    });
    try {
      SecretFiles.write(file, Engine.JSON.writeValueAsBytes(json));
    } catch (FileSystemException e) {
      // Only this network fails: the pass must go on to the running containers.
      if (binding != null) {
        throw new ApiException(
            ErrorKind.REFUSED,
            "cannot write %s: %s; %s".formatted(file, e.getReason(), Storage.REMEDY),
            e);
      }
    }
    byDockerId = next;
  }
}
