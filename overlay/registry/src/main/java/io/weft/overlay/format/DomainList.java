package io.weft.overlay.format;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.vxlan.desired.DomainPeer;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The entries under a rule's {@code domain}, which may come from another tool's allowlist. Squid's
 * {@code .example.com} and harden-runner's {@code example.com:443} are expanded here, so the
 * registry stores neither form.
 */
public final class DomainList {
  private static final Pattern WITH_PORT = Pattern.compile("([^:/@]+):([^:/@]*)");
  private static final Pattern SEPARATOR = Pattern.compile("[\\s\\h,]+");

  /** The domain names by their ports. Names without a port are under the empty list. */
  private final Map<List<PortRange>, List<String>> byPorts = new LinkedHashMap<>();

  /** Adds entries that are separated by spaces or commas, and returns an error for each bad one. */
  public List<String> add(String text) {
    if (text.contains("#")) {
      // YAML may have folded the lines, so the end of the comment is unknown.
      return List.of("'domain' has a # inside its text; remove the comment, or write a YAML list");
    }
    List<String> entries = SEPARATOR.splitAsStream(text).filter(e -> !e.isEmpty()).toList();
    List<String> errors = new ArrayList<>();
    for (String entry : entries.isEmpty() ? List.of(text) : entries) {
      try {
        addEntry(entry);
        // A stray space, as in "example .com", must not allow a top-level domain.
        if (entries.size() > 1 && entry.indexOf('.', 1) < 0) {
          errors.add(
              "domain '"
                  + entry
                  + "' has only one label; if you mean it, make it a list item of its own");
        }
      } catch (IllegalArgumentException e) {
        errors.add(String.valueOf(e.getMessage()));
      }
    }
    return Collections.unmodifiableList(errors);
  }

  private void addEntry(String entry) {
    Matcher parts = WITH_PORT.matcher(entry);
    boolean hasPort = parts.matches();
    List<String> patterns = patterns(hasPort ? parts.group(1) : entry);
    List<PortRange> ports = hasPort ? List.of(port(entry, parts.group(2))) : List.of();
    byPorts.computeIfAbsent(ports, _ -> new ArrayList<>()).addAll(patterns);
  }

  private static List<String> patterns(String host) {
    if (!host.startsWith(".")) {
      return List.of(normalize(host));
    }
    String apex = normalize(host.substring(1));
    if (apex.contains("*")) {
      throw new IllegalArgumentException(
          "domain '" + host + "' has both a leading dot and a wildcard; remove one");
    }
    return List.of(apex, normalize("*." + apex));
  }

  private static String normalize(String pattern) {
    return new DomainPeer(pattern, List.of()).pattern();
  }

  private static PortRange port(String entry, String number) {
    try {
      return PortRange.parse("tcp/" + number);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "domain '" + entry + "' needs a port from 1 to 65535, as in example.com:443", e);
    }
  }

  /**
   * Like {@link Policy.Rule#egress}, but with one rule for each distinct port in the list.
   *
   * @param ports for the names without a port of their own
   */
  public static List<Policy.Rule> rules(
      @Nullable LabelSelector to,
      @Nullable IpPrefix cidr,
      @Nullable DomainList domains,
      @Nullable List<IpPrefix> privateRanges,
      List<PortRange> ports) {
    return domains == null
        ? List.of(Policy.Rule.egress(to, cidr, null, privateRanges, ports))
        : domains.split(
            ports, (names, own) -> Policy.Rule.egress(to, cidr, names, privateRanges, own));
  }

  private List<Policy.Rule> split(
      List<PortRange> ports, BiFunction<List<String>, List<PortRange>, Policy.Rule> rule) {
    List<String> bare = byPorts.getOrDefault(List.<PortRange>of(), List.of());
    if (byPorts.keySet().stream().allMatch(List::isEmpty)) {
      return List.of(rule.apply(bare, ports));
    }
    // In such a list, harden-runner takes a bare name for port 443, but Weft would allow all ports.
    if (!bare.isEmpty() && ports.isEmpty()) {
      throw new IllegalArgumentException(
          "some names have a port, but not " + bare + "; add 'ports: [tcp/443]' for those");
    }
    if (bare.isEmpty() && !ports.stream().allMatch(port -> byPorts.containsKey(List.of(port)))) {
      throw new IllegalArgumentException(
          "'ports' has no effect, because every name has its own port; remove it");
    }
    return byPorts.entrySet().stream()
        .map(e -> rule.apply(e.getValue(), e.getKey().isEmpty() ? ports : e.getKey()))
        .toList();
  }
}
