package io.weft.runtimes.cni;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * One run of the plugin executable. It arrives as these fields in order, separated by NUL.
 *
 * @param protocol {@code cni} or {@code netavark}
 * @param args CNI_ARGS
 * @param input the standard input
 */
record PluginCall(
    String protocol,
    String command,
    String containerId,
    String netns,
    String ifName,
    String args,
    String input) {
  static final ObjectMapper JSON =
      JsonMapper.builder().disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8).build();
  private static final int FIELDS = 7;

  static PluginCall parse(byte[] body) {
    String[] f = new String(body, StandardCharsets.UTF_8).split("\0", FIELDS);
    if (f.length != FIELDS) {
      throw new ApiException(
          ErrorKind.USAGE, "not a plugin call; use the plugin that came with this agent");
    }
    return new PluginCall(f[0], f[1], f[2], f[3], f[4], f[5], f[6]);
  }

  ObjectNode json() {
    try {
      if (JSON.readTree(input) instanceof ObjectNode object) {
        return object;
      }
    } catch (JacksonException e) {
      throw new PluginException(
          Code.UNDECODABLE, "the input is not valid JSON: " + e.getOriginalMessage());
    }
    throw new PluginException(Code.UNDECODABLE, "the input must be a JSON object");
  }

  /** A value of CNI_ARGS, or "". */
  String arg(String key) {
    return Stream.of(args.split(";", -1))
        .filter(pair -> pair.startsWith(key + "="))
        .map(pair -> pair.substring(key.length() + 1))
        .findFirst()
        .orElse("");
  }

  static List<String> texts(JsonNode array) {
    return array.valueStream().map(item -> item.asString("")).toList();
  }

  /** The response is the exit status as one digit, then the standard output. */
  static String success(@Nullable JsonNode output) {
    return output == null ? "0" : "0" + output;
  }

  /**
   * A success that has the executable call again, with {@code describe}, if podman has more to
   * tell.
   */
  static String attached(JsonNode output, PodmanSpec spec) {
    return spec.provisional() ? "3" + output : success(output);
  }

  /** Has the executable run podman, and repeat the call. */
  static String query(Podman.Query query) {
    return "2" + query.getMessage();
  }

  static String failure(JsonNode output) {
    return "1" + output;
  }
}
