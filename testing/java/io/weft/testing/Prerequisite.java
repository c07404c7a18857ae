package io.weft.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.opentest4j.TestAbortedException;

/** Skips a test that the machine cannot run, or fails it if {@code WEFT_REQUIRE} has the word. */
public record Prerequisite(String word) {
  public static final Prerequisite NETNS = new Prerequisite("netns");
  public static final Prerequisite TOOLS = new Prerequisite("tools");

  /** Unlike a failed assumption, this also ends a property test. */
  public static final class MissingException extends TestAbortedException {
    private static final long serialVersionUID = 1;

    private MissingException(String reason) {
      super(reason);
    }
  }

  /** Containers often lack the device or protect sysctls, whatever their capabilities. */
  public static void requireNetworkSetup() {
    NETNS.require(Files.isWritable(Path.of("/dev/net/tun")), "/dev/net/tun is not writable");
    try {
      NETNS.require(
          !Files.getFileStore(Path.of("/proc/sys/net")).isReadOnly(), "/proc/sys is read-only");
    } catch (IOException e) {
      throw NETNS.missing("cannot inspect /proc/sys: " + e);
    }
  }

  public boolean isRequired() {
    return List.of(System.getenv().getOrDefault("WEFT_REQUIRE", "").split(",", -1)).contains(word);
  }

  public void require(boolean present, String remedy) {
    if (!present) {
      throw missing(remedy);
    }
  }

  /** The exception that skips the test. */
  public MissingException missing(String remedy) {
    if (isRequired()) {
      throw new AssertionError("WEFT_REQUIRE names " + word + ", but: " + remedy);
    }
    var skip = new MissingException(remedy);
    SwallowedSkips.LAST.set(skip);
    return skip;
  }

  /** The full path of a program on the PATH. */
  public String program(String name) {
    return Programs.find(name).orElseThrow(() -> missingProgram(name)).toString();
  }

  /** {@code ./weft test} parses the reason. */
  MissingException missingProgram(String name) {
    return missing("needs the program " + name);
  }
}
