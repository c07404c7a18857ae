package io.weft.kubernetes;

import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The plugin and its configuration on the node. The kubelet reports Ready once they exist. */
final class CniFiles {
  private final Path plugins;
  private final Path configuration;
  private final String network;
  private final Path socket;

  CniFiles(Path hostRoot, String network, Path socket) {
    plugins = hostRoot.resolve("opt/cni/bin");
    // Runtimes use the first file; Flannel's and Weave Net's start with "10-".
    configuration = hostRoot.resolve("etc/cni/net.d/05-weft.conflist");
    this.network = network;
    this.socket = socket;
  }

  void install() throws IOException {
    Path shipped = Path.of(System.getProperty("weft.home", ""), "../lib/cni/weft");
    write(plugins.resolve("weft"), Files.readAllBytes(shipped), "rwxr-xr-x");
    List<Object> chain = new ArrayList<>();
    chain.add(
        new TreeMap<>(Map.of("type", "weft", "socket", socket.toString(), "resolver", false)));
    chained("portmap", "portMappings").ifPresent(chain::add);
    chained("bandwidth", "bandwidth").ifPresent(chain::add);
    // containerd 1.6 rejects results of version 1.1.0.
    String json =
        Serialization.asJson(
            new TreeMap<>(Map.of("cniVersion", "1.0.0", "name", network, "plugins", chain)));
    write(configuration, (json + "\n").getBytes(StandardCharsets.UTF_8), "rw-r--r--");
  }

  boolean hasPlugin(String name) {
    return Files.isExecutable(plugins.resolve(name));
  }

  private Optional<Object> chained(String type, String capability) {
    return hasPlugin(type)
        ? Optional.of(new TreeMap<>(Map.of("type", type, "capabilities", Map.of(capability, true))))
        : Optional.empty();
  }

  private static void write(Path file, byte[] content, String mode) throws IOException {
    if (Files.exists(file) && Arrays.equals(content, Files.readAllBytes(file))) {
      return;
    }
    Path staged = Files.write(file.resolveSibling(".weft.new"), content);
    Files.setPosixFilePermissions(staged, PosixFilePermissions.fromString(mode));
    Files.move(staged, file, StandardCopyOption.ATOMIC_MOVE);
  }
}
