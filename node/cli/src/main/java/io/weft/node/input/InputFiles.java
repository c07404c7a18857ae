package io.weft.node.input;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.HttpExchange;
import io.weft.overlay.input.InputException;
import io.weft.overlay.input.InputText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.stream.Collectors;

/** Reads the files that a user names, reporting any failure as a usage error. */
public final class InputFiles {
  public static final String STDIN = "standard input";

  /** The limit on the manifests of one apply. JSON's escapes can triple them in the request. */
  public static final int MAX_MANIFESTS_KIB = HttpExchange.MAX_MANIFEST_BYTES / 1024 / 4;

  private InputFiles() {}

  /** The file's text, decoded by {@link InputText}. */
  public static String read(Path file, int maxKib) {
    try {
      return InputText.read(file, maxKib);
    } catch (InputException e) {
      throw new ApiException(ErrorKind.USAGE, file + " " + e.getMessage(), e);
    } catch (IOException e) {
      throw new ApiException(
          ErrorKind.USAGE, file + " cannot be read: check the path and its permissions", e);
    }
  }

  public static String standardInput(int maxKib) {
    try {
      return InputText.read(System.in, maxKib);
    } catch (InputException e) {
      throw new ApiException(ErrorKind.USAGE, STDIN + " " + e.getMessage(), e);
    } catch (IOException e) {
      throw new ApiException(ErrorKind.USAGE, STDIN + " cannot be read: " + e.getMessage(), e);
    }
  }

  /** Adds a manifest's size to that of the earlier ones, and refuses a total over the limit. */
  public static long addManifestSize(long earlierBytes, String text) {
    long total = earlierBytes + text.getBytes(StandardCharsets.UTF_8).length;
    if (total > MAX_MANIFESTS_KIB * 1024L) {
      throw new ApiException(
          ErrorKind.USAGE,
          "the files exceed %d MiB; apply them in parts, each with its own --owner"
              .formatted(MAX_MANIFESTS_KIB / 1024));
    }
    return total;
  }

  /** The usage error for a mistake in a file's content. */
  public static ApiException mistake(String file, InputException e) {
    return new ApiException(
        ErrorKind.USAGE,
        e.all()
            .map(each -> file + ":" + each.line() + ": " + each.getMessage())
            .collect(Collectors.joining(". ")),
        e);
  }
}
