package io.weft.runtimes.cni;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.weft.overlay.endpoint.MetadataBudget;
import io.weft.overlay.records.WeftLabels;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What the plugin executable read about a container in podman's store; empty for other runtimes.
 */
record PodmanSpec(JsonNode json) {
  static PodmanSpec parse(String text) {
    try {
      return new PodmanSpec(PluginCall.JSON.readTree(text));
    } catch (JsonProcessingException _) {
      return new PodmanSpec(MissingNode.getInstance());
    }
  }

  /** Why the store could not be read, or "". */
  String error() {
    return json.path("error").asText("");
  }

  boolean unsupported() {
    return json.path("unsupported").asBoolean();
  }

  /** All its labels. podman merges in the image's, which must not lift a bandwidth limit. */
  SortedMap<String, String> labels() {
    SortedMap<String, String> labels = new TreeMap<>();
    json.path("labels").forEachEntry((key, value) -> labels.put(key, value.asText()));
    JsonNode image = json.path("imageLabels");
    for (String key : WeftLabels.BANDWIDTH) {
      String value = labels.get(key);
      if (value != null && (!image.isObject() || value.equals(image.path(key).asText()))) {
        labels.put(WeftLabels.fromImage(key), labels.remove(key));
      }
    }
    labels.putAll(typedWeftLabels());
    return labels;
  }

  /** The {@code weft.*} labels on its command line, which are certainly the user's own. */
  SortedMap<String, String> typedWeftLabels() {
    SortedMap<String, String> labels = new TreeMap<>();
    for (String flag : List.of("--label", "-l")) {
      for (String label : flagValues(flag)) {
        String[] parts = label.split("=", 2);
        if (label.startsWith(WeftLabels.PREFIX)) {
          labels.put(
              MetadataBudget.bounded(parts[0]),
              parts.length == 1 ? "" : MetadataBudget.bounded(parts[1]));
        }
      }
    }
    return labels;
  }

  /**
   * The values of a flag in the command that created the container; its own arguments do not count.
   */
  List<String> flagValues(String flag) {
    List<String> words = new ArrayList<>(PluginCall.texts(json.path("containerCreateCommand")));
    for (String argument : PluginCall.texts(json.path("command")).reversed()) {
      if (words.isEmpty() || !words.getLast().equals(argument)) {
        break;
      }
      words.removeLast();
    }
    List<String> values = new ArrayList<>();
    for (int i = 1; i < words.size(); i++) {
      if (words.get(i - 1).equals(flag)) {
        values.add(words.get(i));
      } else if (words.get(i).startsWith(flag + "=")) {
        values.add(words.get(i).substring(flag.length() + 1));
      }
    }
    return values;
  }
}
