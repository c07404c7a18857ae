package io.weft.chaos.cluster;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.WeftMain;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs {@code weft lab} in-process, so that faults do not wait for a JVM to start. */
final class LabCli {
  private static final JsonMapper JSON = JsonMapper.builder().build();
  private static final String ERROR_LINE = "weft: ";

  private LabCli() {}

  static JsonNode run(String lab, String command, String... arguments) {
    List<String> line = new ArrayList<>(List.of("lab", command, "--name", lab, "-o", "json"));
    line.addAll(Arrays.asList(arguments));
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        WeftMain.run(new PrintWriter(out), new PrintWriter(err), line.toArray(String[]::new));
    if (code != 0 && out.getBuffer().isEmpty()) { // with 1, an answer may be printed all the same
      String error = err.toString().strip();
      throw new ApiException(
          kind(code), error.startsWith(ERROR_LINE) ? error.substring(ERROR_LINE.length()) : error);
    }
    try {
      return JSON.readTree(out.toString());
    } catch (JacksonException e) {
      throw new IllegalStateException("weft lab " + command + " printed no JSON: " + out, e);
    }
  }

  private static ErrorKind kind(int exitCode) {
    return Stream.of(ErrorKind.values())
        .filter(kind -> kind.exitCode() == exitCode)
        .findFirst()
        .orElse(ErrorKind.REFUSED);
  }
}
