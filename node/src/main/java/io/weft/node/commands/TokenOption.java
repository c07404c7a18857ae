package io.weft.node.commands;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.input.InputFiles;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The join token: from a flag, a file or the environment. */
final class TokenOption {
  private static final int MAX_TOKEN_KIB = 4;

  @Option(
      names = "--token",
      paramLabel = "T",
      description = "Join token from 'weft token create'; can also be set with WEFT_TOKEN.")
  private @Nullable String token;

  @Option(
      names = "--token-file",
      paramLabel = "FILE",
      description = "Read the token from a file or /dev/stdin, keeping it out of the process list.")
  private @Nullable Path tokenFile;

  boolean isGiven() {
    return token != null
        || tokenFile != null
        || !System.getenv().getOrDefault("WEFT_TOKEN", "").isEmpty();
  }

  String read() {
    if (tokenFile != null) {
      if (token != null) {
        throw new ApiException(ErrorKind.USAGE, "--token and --token-file are mutually exclusive");
      }
      return InputFiles.read(tokenFile, MAX_TOKEN_KIB);
    }
    if (token != null) {
      return token;
    }
    String variable = System.getenv("WEFT_TOKEN");
    if (variable == null) {
      throw new ApiException(
          ErrorKind.USAGE, "a join token is required: use --token, --token-file or WEFT_TOKEN");
    }
    return variable;
  }
}
