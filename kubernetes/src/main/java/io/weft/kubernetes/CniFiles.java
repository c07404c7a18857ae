package io.weft.kubernetes;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.input.InputText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** The plugins and their configuration on the node. The kubelet reports Ready once they exist. */
final class CniFiles {
  /** How long another installer may take to rewrite the list in place. */
  private static final Duration WRITE_GRACE = Duration.ofSeconds(10);

  private static final Pattern STATIC_RATE = Pattern.compile("\"egressRate\"\\s*:\\s*[1-9]");
  private static final Pattern CAPABILITY = Pattern.compile("\"bandwidth\"\\s*:\\s*true");

  private final CniPlugins plugins;
  private final CniList list;
  private final Path configuration;
  private final InstantSource clock;
  private ObjectNode lastValid = CniList.empty();

  CniFiles(Path hostRoot, String network, Path socket) {
    this(
        Path.of(System.getProperty("weft.home", ""), "../lib"),
        hostRoot,
        network,
        socket,
        InstantSource.system());
  }

  CniFiles(Path imageLib, Path hostRoot, String network, Path socket, InstantSource clock) {
    this.clock = clock;
    plugins = new CniPlugins(imageLib, hostRoot.resolve("opt/cni/bin"));
    list = new CniList(network, socket, plugins::has);
    // Runtimes use the first file; Flannel's and Weave Net's start with "10-".
    configuration = hostRoot.resolve("etc/cni/net.d/05-weft.conflist");
  }

  /**
   * Installs the plugins and their configuration, or throws if pods cannot start. A new node then
   * gets no configuration, and stays NotReady.
   */
  void install() throws IOException {
    plugins.install();
    plugins.require("weft");
    plugins.require("loopback");
    Optional<ObjectNode> found =
        Files.exists(configuration)
            ? CniList.parse(Files.readAllBytes(configuration))
            : Optional.of(CniList.empty());
    if (found.isEmpty() && mayBeIncomplete()) {
      return;
    }
    lastValid = list.mergeInto(found.orElse(lastValid));
    // Compared as JSON: a mesh's installer reformats the file, and reacts to every write.
    if (!found.equals(Optional.of(lastValid))) {
      NodeFiles.replace(
          configuration, (lastValid + "\n").getBytes(StandardCharsets.UTF_8), "rw-r--r--");
    }
  }

  /**
   * Throws if a chained plugin is missing. This is only a warning, because the runtime may search
   * more directories than the pod mounts.
   */
  void checkChainedPlugins() {
    for (String type : CniList.types(lastValid)) {
      if (!plugins.has(type)) {
        throw new ApiException(
            ErrorKind.REFUSED,
            "the chained CNI plugin '%s' is not in cni.binDir; pods start only if the runtime finds it elsewhere"
                .formatted(InputText.excerpt(type)));
      }
    }
  }

  /**
   * Whether the configuration that the runtime uses, such as Multus's or the operator's own, has
   * the bandwidth plugin limit a pod's egress. That plugin fails on a port that the agent already
   * shapes.
   */
  boolean pluginLimitsEgress(boolean annotated) {
    try (Stream<Path> files = Files.list(configuration.resolveSibling("."))) {
      Optional<Path> first =
          files
              .filter(file -> file.toString().matches(".*\\.(conf|conflist|json)"))
              .min(Path::compareTo);
      String text = first.isPresent() ? Files.readString(first.get()) : "";
      return STATIC_RATE.matcher(text).find() || (annotated && CAPABILITY.matcher(text).find());
    } catch (IOException _) {
      return false;
    }
  }

  boolean isConfigured() {
    return Files.exists(configuration);
  }

  boolean hasPlugin(String name) {
    return plugins.has(name);
  }

  private boolean mayBeIncomplete() throws IOException {
    Instant modified = Files.getLastModifiedTime(configuration).toInstant();
    return Duration.between(modified, clock.instant()).abs().compareTo(WRITE_GRACE) < 0;
  }
}
