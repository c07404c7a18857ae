package io.weft.kubernetes;

import io.weft.overlay.input.InputText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The node's plugin directory: Weft's plugin, and the standard ones that the node lacks. */
final class CniPlugins {
  private static final List<String> STANDARD = List.of("loopback", "portmap");
  private static final String EXECUTABLE = "rwxr-xr-x";

  private final Path shippedPlugin;
  private final Path shippedBundle;
  private final Path directory;

  /**
   * The modification time of each verified plugin, which saves comparing megabytes on every pass.
   */
  private final Map<Path, FileTime> verified = new HashMap<>();

  CniPlugins(Path imageLib, Path directory) {
    shippedPlugin = imageLib.resolve("cni/weft");
    shippedBundle = imageLib.resolve("weft/cni");
    this.directory = directory;
  }

  void install() throws IOException {
    update(shippedPlugin, directory.resolve("weft"));
    List<Path> missing =
        STANDARD.stream()
            .map(directory::resolve)
            .filter(file -> Files.notExists(file, LinkOption.NOFOLLOW_LINKS))
            .toList();
    Path bundle = directory.resolve("weft-bundled");
    if (missing.isEmpty() && !Files.exists(bundle)) {
      return;
    }
    Files.createDirectories(bundle);
    try (var files = Files.newDirectoryStream(shippedBundle)) {
      for (Path file : files) {
        update(file, bundle.resolve(file.getFileName()));
      }
    }
    // Under such a name, Weft's plugin runs the bundle's. Copies, because another installer's "cp"
    // would write through a link.
    for (Path file : missing) {
      NodeFiles.create(file, Files.readAllBytes(shippedPlugin), EXECUTABLE);
    }
  }

  /**
   * Whether a plugin is installed. Any symlink counts, since its target may be outside the pod's
   * mount, as on k3s.
   */
  boolean has(String name) {
    Path file = directory.resolve(name);
    return Files.isSymbolicLink(file) || (Files.isRegularFile(file) && Files.isExecutable(file));
  }

  void require(String name) throws IOException {
    if (!has(name)) {
      throw new IOException(
          "pods cannot start: the CNI plugin '%s' is missing or not executable; install it in cni.binDir"
              .formatted(InputText.excerpt(name)));
    }
  }

  private void update(Path source, Path target) throws IOException {
    boolean current =
        Files.isRegularFile(target)
            && Files.getPosixFilePermissions(target).contains(PosixFilePermission.OWNER_EXECUTE)
            && (Files.getLastModifiedTime(target).equals(verified.get(target))
                || Files.mismatch(source, target) < 0);
    if (!current) {
      NodeFiles.replace(target, Files.readAllBytes(source), EXECUTABLE);
    }
    verified.put(target, Files.getLastModifiedTime(target));
  }
}
