package io.weft.chaos.image;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.commons.io.FileUtils;

/** The base that needs no registry: a linked Java runtime, the C library it loads, a shell. */
final class BaseLayer {
  /** Raised when this class writes other content from the same inputs. */
  static final String FORM = "base-2";

  /** The JDK's modules that the agent and its libraries use; no desktop, no compiler. */
  static final String MODULES =
      "java.base,java.instrument,java.logging,java.management,java.naming,java.net.http,"
          + "java.security.jgss,java.security.sasl,java.sql,java.xml,jdk.crypto.ec,jdk.jfr,"
          + "jdk.management,jdk.net,jdk.unsupported,jdk.zipfs";

  private BaseLayer() {}

  static void write(ImageContent content, Path scratch, Path file) throws IOException {
    Path runtime = scratch.resolve("jre");
    try {
      link(content.jdkHome(), runtime);
      try (LayerWriter layer = new LayerWriter(file)) {
        skeleton(layer);
        layer.copy(content.busybox(), "/bin/sh");
        layer.tree(runtime, ImageContent.JRE);
        for (Path library : SharedLibraries.neededBy(runtime)) {
          layer.copy(library, library.toString());
        }
      }
    } finally {
      FileUtils.deleteDirectory(runtime.toFile());
    }
  }

  private static void link(Path jdkHome, Path runtime) {
    Tool.run(
        List.of(
            jdkHome.resolve("bin/jlink").toString(),
            "--add-modules",
            MODULES,
            "--strip-debug",
            "--no-header-files",
            "--no-man-pages",
            "--generate-cds-archive",
            "--output",
            runtime.toString()));
  }

  private static void skeleton(LayerWriter layer) throws IOException {
    for (String directory : List.of("/bin", "/dev", "/etc", "/proc", "/run", "/sys", "/var/log")) {
      layer.directory(directory, LayerWriter.MODE_DIRECTORY);
    }
    layer.directory("/root", 0700);
    layer.directory("/tmp", 01777);
    layer.text("/etc/passwd", "root:x:0:0:root:/root:/bin/sh\n", LayerWriter.MODE_FILE);
    layer.text("/etc/group", "root:x:0:\nweft:x:990:\n", LayerWriter.MODE_FILE);
    layer.text("/etc/nsswitch.conf", "hosts: files dns\n", LayerWriter.MODE_FILE);
  }
}
