package io.weft.runtimes.cni;

import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.PolicyLabels;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * The part of a container's specification that podman does not pass to its plugins.
 *
 * @param labels with those of its image marked as such
 * @param error why its labels are not known, or ""
 * @param servers its {@code --dns} values
 * @param hosts its {@code --add-host} values
 * @param provisional whether only an inspection after its start tells the rest
 * @param resolvConf the path of its resolv.conf, once it has started
 */
record PodmanSpec(
    SortedMap<String, String> labels,
    String error,
    List<String> servers,
    List<String> hosts,
    boolean provisional,
    String resolvConf) {
  /** For other runtimes, and for the containers of {@code podman build}. */
  static final PodmanSpec NONE =
      new PodmanSpec(new TreeMap<>(), "", List.of(), List.of(), false, "");

  private static final String STARTING = "podman has not described it since its start";

  /** Whether an ID can be in podman's store. */
  static boolean isStored(String containerId) {
    return containerId.matches("[0-9a-f]{64}");
  }

  /**
   * Reads a container that is starting. podman holds its lock and its pod's, for which all commands
   * but {@code generate spec} wait. That one fails for a container with a secret in a variable.
   */
  static PodmanSpec starting(Podman podman, String id) {
    JsonNode spec = podman.read("generate", "spec", "--compact", "--", id);
    boolean known = spec.isObject();
    List<String> words =
        known
            ? flags(spec.path("containerCreateCommand"), spec.path("command"))
            : podman.commandLine();
    String error = known ? "" : podman.commandLine().isEmpty() ? podman.error() : STARTING;
    SortedMap<String, String> labels = mark(podman, spec.path("labels"), spec.path("image"), words);
    boolean infra = spec.has("pod") && words.isEmpty();
    if (infra && labels.keySet().stream().allMatch(key -> key.startsWith(PolicyLabels.IMAGE))) {
      // "kube play" labels only the pod and its members. The pod's init containers run under its
      // lock.
      List<String> names = PluginCall.texts(spec.path("Networks").findPath("aliases"));
      JsonNode member =
          names.isEmpty()
              ? MissingNode.getInstance()
              : podman.read(
                  "generate", "spec", "--compact", "--", names.getLast() + "-" + names.getFirst());
      if (member.path("pod").equals(spec.path("pod"))) {
        labels.putAll(mark(podman, member.path("labels"), member.path("image"), List.of()));
      } else {
        error = STARTING;
      }
    }
    return new PodmanSpec(
        labels,
        error,
        Podman.values(words, "--dns"),
        Podman.values(words, "--add-host").stream()
            .flatMap(list -> Stream.of(list.split(",", -1)))
            .toList(),
        (infra || !known) && !podman.commandLine().isEmpty(),
        "");
  }

  /** Reads a container once it has started, without the labels of its pod. */
  static JsonNode inspect(Podman podman, String id) {
    JsonNode details = podman.read("container", "inspect", "--", id);
    if (details.isMissingNode()) {
      podman.addLateFlags();
      return podman.read("container", "inspect", "--", id);
    }
    return details;
  }

  /** The settings in an inspection, which do not depend on its pod's lock. */
  static PodmanSpec settings(JsonNode details) {
    return new PodmanSpec(
        new TreeMap<>(),
        STARTING,
        PluginCall.texts(details.at("/HostConfig/Dns")),
        PluginCall.texts(details.at("/HostConfig/ExtraHosts")),
        true,
        details.path("ResolvConfPath").asString(""));
  }

  /** The labels of an inspected container, and those of the pod whose network it holds. */
  static PodmanSpec started(Podman podman, JsonNode details) {
    String error = details.isObject() ? "" : podman.error();
    JsonNode config = details.path("Config");
    SortedMap<String, String> labels =
        mark(
            podman,
            config.path("Labels"),
            details.path("Image"),
            flags(config.path("CreateCommand"), config.path("Cmd")));
    if (details.path("IsInfra").asBoolean(false)) {
      JsonNode pod = podman.read("pod", "inspect", "--", details.path("Pod").asString(""));
      error = pod.isObject() ? "" : podman.error();
      labels.putAll(WeftLabels.markInherited(strings(pod.path("Labels")), Map.of()));
    }
    return new PodmanSpec(labels, error, List.of(), List.of(), false, "");
  }

  /** Marks the image's labels, which podman merges in. Those on the command line are the user's. */
  private static SortedMap<String, String> mark(
      Podman podman, JsonNode listed, JsonNode imageId, List<String> words) {
    Map<String, String> merged = strings(listed);
    Set<String> typed =
        Stream.of("--label", "-l")
            .flatMap(flag -> Podman.values(words, flag).stream())
            .map(label -> label.split("=", 2)[0])
            .collect(Collectors.toSet());
    Map<String, String> image = new HashMap<>();
    if (!typed.containsAll(merged.keySet()) && !imageId.asString("").isEmpty()) {
      JsonNode found =
          podman.read(
              "image", "inspect", "--format", "{{json .Labels}}", "--", imageId.asString(""));
      image.putAll(found.isMissingNode() ? merged : strings(found));
      image.keySet().removeAll(typed);
    }
    return WeftLabels.markInherited(merged, image);
  }

  private static Map<String, String> strings(JsonNode object) {
    return object
        .propertyStream()
        .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().asString("")));
  }

  /** The command that created the container, without the container's own arguments. */
  private static List<String> flags(JsonNode createCommand, JsonNode arguments) {
    List<String> words = new ArrayList<>(PluginCall.texts(createCommand));
    for (String argument : PluginCall.texts(arguments).reversed()) {
      if (words.isEmpty() || !words.getLast().equals(argument)) {
        break;
      }
      words.removeLast();
    }
    return words;
  }
}
