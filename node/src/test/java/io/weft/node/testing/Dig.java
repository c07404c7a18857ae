package io.weft.node.testing;

import io.weft.vxlan.netns.NetworkNamespace;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Queries 127.0.0.11 in a network namespace with dig(1), an independent DNS implementation. */
public final class Dig {
  private Dig() {}

  /** Skips the test without dig, or fails it where namespace tests are required. */
  public static void require() {
    if (Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
        .noneMatch(directory -> Files.isExecutable(Path.of(directory, "dig")))) {
      throw Netns.skipOrFail(new IllegalStateException("dig is missing; install bind9-dnsutils"));
    }
  }

  /** Returns dig's output, errors included. */
  public static String query(Path netns, String arguments) {
    String command = "dig -r @127.0.0.11 +tries=1 +time=20 " + arguments;
    try (NetworkNamespace namespace = NetworkNamespace.open(netns)) {
      return namespace.call(
          () -> {
            Process dig =
                new ProcessBuilder(command.split(" ", -1)).redirectErrorStream(true).start();
            return new String(dig.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
          });
    }
  }
}
