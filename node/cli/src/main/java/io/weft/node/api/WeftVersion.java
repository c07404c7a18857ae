package io.weft.node.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** The version that the build wrote into the jar. */
public final class WeftVersion {
  private WeftVersion() {}

  /** The release version, such as "0.1.0". */
  public static String current() {
    return read("version.txt");
  }

  /** The abbreviated Git commit, with "-dirty" for uncommitted changes, or "unknown". */
  public static String commit() {
    return read("commit.txt");
  }

  private static String read(String resource) {
    try (InputStream in = WeftVersion.class.getResourceAsStream(resource)) {
      return in == null ? "unknown" : new String(in.readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
