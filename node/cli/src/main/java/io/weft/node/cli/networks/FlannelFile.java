package io.weft.node.cli.networks;

import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.NetworkCreation;
import io.weft.node.input.InputFiles;
import io.weft.overlay.input.InputText;
import io.weft.overlay.input.Literals;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Translates Flannel's {@code net-conf.json} into a network. */
final class FlannelFile {
  private static final int MAX_KIB = 64;
  private static final int DEFAULT_SUBNET_LENGTH = 24;

  private final Path file;

  /** Values not yet used, by dotted key. Flannel matches keys in any case. */
  private final SortedMap<String, String> values = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  private FlannelFile(Path file) {
    this.file = file;
  }

  /**
   * Fills in what the flags leave unset.
   *
   * @param notes receives a line for each kind of setting that is not imported
   */
  static NetworkCreation read(Path file, NetworkCreation flags, Consumer<String> notes) {
    FlannelFile flannel = new FlannelFile(file);
    try {
      flannel.flatten("", new ObjectMapper().readTree(InputFiles.read(file, MAX_KIB)));
    } catch (JacksonException e) {
      int line = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
      throw flannel.invalid("invalid JSON on line " + line + "; expected Flannel's net-conf.json");
    }
    NetworkCreation request = flannel.request(flags);
    flannel.reportUnused(notes);
    return request;
  }

  private void flatten(String prefix, JsonNode object) {
    for (Map.Entry<String, JsonNode> entry : object.properties()) {
      String key = prefix + entry.getKey();
      JsonNode value = entry.getValue();
      if (value.isObject() && key.equalsIgnoreCase("Backend")) {
        flatten(key + ".", value);
      } else if (!value.isNull()) {
        values.put(key, value.isString() ? value.asString() : value.toString());
      }
    }
  }

  private NetworkCreation request(NetworkCreation flags) {
    if (!enabled("EnableIPv4", true)) {
      throw invalid("EnableIPv4 is false, but a Weft network needs an IPv4 subnet");
    }
    IpPrefix subnet = subnet("Network");
    String subnet6 = enabled("EnableIPv6", false) ? subnet("IPv6Network").toString() : null;
    // Flannel's default leaves room for at least four blocks.
    int block =
        Objects.requireNonNullElse(
            number("SubnetLen"), Math.max(DEFAULT_SUBNET_LENGTH, subnet.length() + 2));
    Integer vni = number("Backend.VNI");
    return new NetworkCreation(
        flags.name(),
        Objects.requireNonNullElse(flags.subnet(), subnet.toString()),
        flags.subnet6() != null ? flags.subnet6() : subnet6,
        flags.vni() != null ? flags.vni() : vni,
        flags.mtu(),
        Objects.requireNonNullElse(flags.hostBlock(), block),
        flags.reserved(),
        flags.kind(),
        flags.dockerInterfaces(),
        flags.ingressBandwidth(),
        flags.egressBandwidth());
  }

  private void reportUnused(Consumer<String> notes) {
    Integer port = number("Backend.Port");
    if (port != null) {
      notes.accept(
          "Backend.Port is a host setting in Weft: set 'vxlan.port: "
              + port
              + "' on every host to keep it. Firewalls see ESP or esp.port instead.");
    }
    values.remove("Backend.Type", "vxlan");
    if (!values.isEmpty()) {
      notes.accept("not imported: " + String.join(", ", values.keySet()));
    }
  }

  private boolean enabled(String key, boolean byDefault) {
    String text = values.remove(key);
    return text == null
        ? byDefault
        : Literals.bool(text).orElseThrow(() -> invalid(key + " must be true or false"));
  }

  private IpPrefix subnet(String key) {
    String text = values.remove(key);
    if (text == null) {
      throw invalid(key + " is missing; expected Flannel's net-conf.json");
    }
    try {
      return IpPrefix.parseSubnet(text);
    } catch (IllegalArgumentException e) {
      throw invalid(key + ": " + e.getMessage());
    }
  }

  /** Reads a numeric setting; null if it is absent or 0, which means unset. */
  private @Nullable Integer number(String key) {
    String text = values.remove(key);
    if (text == null || text.equals("0")) {
      return null;
    }
    return Literals.integer(text)
        .filter(value -> value > 0 && value <= Integer.MAX_VALUE)
        .orElseThrow(() -> invalid(key + " must be a positive whole number, not " + text))
        .intValue();
  }

  private ApiException invalid(String problem) {
    return new ApiException(ErrorKind.USAGE, InputText.excerpt(file + ": " + problem));
  }
}
