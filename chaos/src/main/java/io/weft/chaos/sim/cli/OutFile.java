package io.weft.chaos.sim.cli;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.nio.file.Files;
import java.nio.file.Path;

/** A file that a command writes when its work is done. */
final class OutFile {
  private OutFile() {}

  /**
   * Checks that the file can be written, so that a command fails before its long work. Writes
   * nothing.
   *
   * @throws ApiException when no file can be written there
   */
  static void check(Path file) {
    Path parent = file.toAbsolutePath().getParent();
    if (parent == null || Files.isDirectory(file)) {
      throw refusal(file, "it is a directory; specify a file");
    }
    if (!Files.isDirectory(parent)) {
      throw refusal(file, "there is no directory " + parent + "; create it first");
    }
    if (!Files.isWritable(Files.exists(file) ? file : parent)) {
      throw refusal(file, "permission denied; run as its owner, or write elsewhere");
    }
  }

  private static ApiException refusal(Path file, String why) {
    return new ApiException(ErrorKind.USAGE, "cannot write " + file + ": " + why);
  }
}
