package io.weft.chaos.image;

import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The source tree and its build output, which supplies an image's jars. */
public final class Checkout {
  private final Path root;

  private Checkout(Path root) {
    this.root = root;
  }

  /**
   * Finds the checkout that a directory lies in.
   *
   * @throws ImageException when it lies in none
   */
  public static Checkout around(Path directory) {
    for (@Nullable Path at = directory.toAbsolutePath().normalize();
        at != null;
        at = at.getParent()) {
      if (Files.isRegularFile(at.resolve("weft")) && Files.isRegularFile(at.resolve("pom.xml"))) {
        return new Checkout(at);
      }
    }
    throw new ImageException(
        directory + " is not in a source checkout: set WEFT_CHAOS_IMAGE to a Weft image");
  }

  /** The checkout that this program was built in. */
  public static Checkout ofThisProgram() {
    try {
      return around(
          Path.of(Checkout.class.getProtectionDomain().getCodeSource().getLocation().toURI()));
    } catch (URISyntaxException e) {
      throw new ImageException("cannot locate this program: " + e.getMessage(), e);
    }
  }

  /** Whether the launcher has built this checkout, so that its jars are available. */
  public boolean built() {
    return Files.isDirectory(root.resolve("target/dist/lib"));
  }

  Path launcher() {
    return root.resolve("weft");
  }
}
