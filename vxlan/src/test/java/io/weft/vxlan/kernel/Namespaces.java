package io.weft.vxlan.kernel;

import io.weft.vxlan.ffi.MissingCapabilityException;
import io.weft.vxlan.netns.NetworkNamespace;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;

/** Namespaces of tests: held by descriptors only, so that they vanish whatever happens. */
public final class Namespaces {

  private Namespaces() {}

  /** A new namespace; skips the test where it is not allowed, or fails under WEFT_REQUIRE=netns. */
  public static NetworkNamespace create() {
    try {
      return NetworkNamespace.createPrivate();
    } catch (MissingCapabilityException e) {
      if (System.getenv().getOrDefault("WEFT_REQUIRE", "").contains("netns")) {
        throw e;
      }
      return Assumptions.abort(String.valueOf(e.getMessage()));
    }
  }

  /** A path by which others can open it. */
  public static Path path(NetworkNamespace namespace) {
    return Path.of("/proc/self/fd/" + namespace.fd());
  }

  /** Runs {@code ip} in there, as somebody else on the host would. */
  public static void ip(NetworkNamespace namespace, String arguments)
      throws IOException, InterruptedException {
    run(namespace, ("ip " + arguments).split(" ", -1));
  }

  /** The same for a script of the shell, of which every line must succeed; says what it wrote. */
  public static String sh(NetworkNamespace namespace, String script)
      throws IOException, InterruptedException {
    return run(namespace, "sh", "-ec", script);
  }

  private static String run(NetworkNamespace namespace, String... command)
      throws IOException, InterruptedException {
    Process process = namespace.call(new ProcessBuilder(command).redirectErrorStream(true)::start);
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException(String.join(" ", command) + ": " + said);
    }
    return said;
  }
}
