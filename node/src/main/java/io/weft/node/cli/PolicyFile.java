package io.weft.node.cli;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.PolicyRuleView;
import io.weft.node.api.view.PolicyView;
import io.weft.overlay.config.YamlFault;
import io.weft.overlay.ipam.AddressBlock;
import io.weft.vxlan.desired.PortRange;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads a policy's YAML, strictly: a key that is misspelt, said twice or left without a value would
 * else allow more than was meant.
 */
final class PolicyFile {
  private static final int MAX_BYTES = 64 * 1024;
  private static final String KEYS = "name, network, select and allow";

  private final YAMLParser parser;

  private PolicyFile(YAMLParser parser) {
    this.parser = parser;
  }

  /**
   * The policy in this file.
   *
   * @throws ApiException of kind USAGE with the file, the line and what is wrong there
   */
  static PolicyView read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new ApiException(
            ErrorKind.USAGE, file + " is too long: policy files are limited to 64 KiB");
      }
      return parse(file.toString(), new String(bytes, StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new ApiException(
          ErrorKind.USAGE, file + " cannot be read: check the path and its permissions", e);
    }
  }

  static PolicyView parse(String file, String text) throws IOException {
    try (YAMLParser parser = new YAMLFactory().createParser(text)) {
      parser.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
      try {
        return new PolicyFile(parser).policy();
      } catch (IllegalArgumentException e) {
        int line = Math.max(1, parser.currentTokenLocation().getLineNr());
        throw new ApiException(ErrorKind.USAGE, file + ":" + line + ": " + e.getMessage(), e);
      }
    } catch (JsonProcessingException e) {
      YamlFault fault = YamlFault.of(e, text);
      throw new ApiException(ErrorKind.USAGE, file + ":" + fault.line() + ": " + fault.words(), e);
    }
  }

  private PolicyView policy() throws IOException {
    require(parser.nextToken() == JsonToken.START_OBJECT, "a policy has the keys " + KEYS);
    String name = null;
    String network = null;
    SortedMap<String, String> select = null;
    List<PolicyRuleView> allow = List.of();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      switch (parser.currentName()) {
        case "name" -> name = value("name: db");
        case "network" -> network = value("network: blue");
        case "select" -> select = labels();
        case "allow" -> allow = rules();
        default -> throw unknownKey("a policy has " + KEYS);
      }
    }
    PolicyView policy =
        new PolicyView(
            given(name, "name: db"),
            given(network, "network: blue"),
            given(select, "select: {app: db}"),
            allow);
    require(parser.nextToken() == null, "found a second document: put each policy in its own file");
    return policy;
  }

  private List<PolicyRuleView> rules() throws IOException {
    String shape = "'allow' must be a list of rules, like [{from: {app: web}, ports: [tcp/80]}]";
    require(parser.nextToken() == JsonToken.START_ARRAY, shape);
    List<PolicyRuleView> rules = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      require(parser.currentToken() == JsonToken.START_OBJECT, shape);
      rules.add(rule());
    }
    return rules;
  }

  private PolicyRuleView rule() throws IOException {
    SortedMap<String, String> from = null;
    String cidr = null;
    List<String> ports = null;
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      switch (parser.currentName()) {
        case "from" -> from = labels();
        case "cidr" -> cidr = AddressBlock.parse(value("cidr: 10.32.9.0/24")).toString();
        case "ports" -> ports = ports();
        default -> throw unknownKey("a rule has from or cidr, and ports");
      }
      require(
          from == null || cidr == null,
          "a rule has 'from' or 'cidr', not both: split it into two rules");
    }
    return new PolicyRuleView(from, cidr, ports);
  }

  private List<String> ports() throws IOException {
    String shape = "'ports' must be a list like [tcp/80, icmp]; omit it to allow all ports";
    require(parser.nextToken() == JsonToken.START_ARRAY, shape);
    List<String> ports = new ArrayList<>();
    while (parser.nextToken() != JsonToken.END_ARRAY) {
      require(isText(), shape);
      ports.add(PortRange.parse(parser.getText()).toString());
    }
    require(!ports.isEmpty(), shape);
    return ports;
  }

  private SortedMap<String, String> labels() throws IOException {
    String key = parser.currentName();
    require(
        parser.nextToken() == JsonToken.START_OBJECT,
        "'"
            + key
            + "' must be labels like {app: web}, or {} for all endpoints; put addresses under a rule's"
            + " 'cidr'");
    SortedMap<String, String> labels = new TreeMap<>();
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      require(
          !parser.currentName().equals("cidr"),
          "'cidr' is not a label: use it instead of the rule's 'from'");
      labels.put(parser.currentName(), value(key + ": {app: web}"));
    }
    return labels;
  }

  private String value(String example) throws IOException {
    String key = parser.currentName();
    parser.nextToken();
    require(isText(), "'" + key + "' needs one literal value, as in '" + example + "'");
    return parser.getText();
  }

  private boolean isText() {
    JsonToken token = parser.currentToken();
    return token.isScalarValue() && token != JsonToken.VALUE_NULL && !parser.isCurrentAlias();
  }

  private IllegalArgumentException unknownKey(String known) throws IOException {
    return new IllegalArgumentException("unknown key '" + parser.currentName() + "': " + known);
  }

  private static <T> T given(@Nullable T value, String example) {
    if (value == null) {
      throw new IllegalArgumentException("a key is missing: add a line like '" + example + "'");
    }
    return value;
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
