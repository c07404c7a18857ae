package io.weft.kubernetes;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Weft's part of a CNI configuration list. Service meshes add their own plugins to that list. */
record CniList(String network, Path socket, Predicate<String> installed) {
  private static final ObjectMapper JSON = new ObjectMapper();

  static ObjectNode empty() {
    return JSON.createObjectNode().set("plugins", JSON.createArrayNode());
  }

  /** Parses a configuration list; empty if no runtime would accept it. */
  static Optional<ObjectNode> parse(byte[] content) {
    try {
      return JSON.readTree(content) instanceof ObjectNode list
              && list.path("plugins").isArray()
              && !types(list).contains("")
          ? Optional.of(list)
          : Optional.empty();
    } catch (JacksonException _) {
      return Optional.empty();
    }
  }

  static List<String> types(ObjectNode list) {
    return list.path("plugins")
        .valueStream()
        .map(entry -> entry.path("type").asString(""))
        .toList();
  }

  /** A copy with Weft's settings, and every other entry and key in its place. */
  ObjectNode mergeInto(ObjectNode found) {
    // containerd 1.6 rejects results of version 1.1.0.
    ObjectNode list = found.deepCopy().put("cniVersion", "1.0.0").put("name", network);
    // When CRI-O restarts, a failed CHECK of any plugin in the list gets a running pod replaced.
    list.putIfAbsent("disableCheck", list.booleanNode(true));
    entry(list, "weft").put("socket", socket.toString()).put("resolver", false);
    if (types(list).contains("bandwidth")) {
      // The agent enforces the annotations. An earlier release's entry only cleans up after its
      // pods.
      chain(list, "bandwidth").ifPresent(entry -> entry.remove("capabilities"));
    }
    chain(list, "portmap")
        .ifPresent(entry -> entry.putObject("capabilities").put("portMappings", true));
    return list;
  }

  /** Returns the plugin's entry, or removes it if the plugin is not installed. */
  private Optional<ObjectNode> chain(ObjectNode list, String type) {
    if (installed.test(type)) {
      return Optional.of(entry(list, type));
    }
    list.withArrayProperty("plugins")
        .removeIf(entry -> entry.path("type").asString("").equals(type));
    return Optional.empty();
  }

  /**
   * Finds or adds a plugin's entry. A new entry goes right after Weft's, because a mesh expects to
   * run last.
   */
  private static ObjectNode entry(ObjectNode list, String type) {
    ArrayNode entries = list.withArrayProperty("plugins");
    List<String> types = types(list);
    return types.contains(type)
        ? (ObjectNode) entries.get(types.indexOf(type))
        : entries.insertObject(types.indexOf("weft") + 1).put("type", type);
  }
}
