package io.weft.overlay.registry;

import io.weft.vxlan.desired.NamedPort;
import io.weft.vxlan.desired.PortRange;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The endpoint labels that stand in for Kubernetes' container ports and namespace labels. */
public final class PolicyLabels {
  /** {@code weft.port.http=tcp/8080} names a port. */
  public static final String PORT = "weft.port.";

  /** {@code weft.namespace.team=ops} is what a namespace selector sees as {@code team=ops}. */
  public static final String NAMESPACE = "weft.namespace.";

  public static final String NAMESPACE_NAME = NAMESPACE + "kubernetes.io/metadata.name";

  /** Precedes the key of a label that a container has from its image, so that it grants nothing. */
  public static final String IMAGE = "weft.image.";

  /** Marks a container whose labels are not known. Every policy of its network isolates it. */
  public static final String UNKNOWN = "weft.labels-unknown";

  private PolicyLabels() {}

  /** The labels together with the image's; empty if there are none of those. */
  public static Optional<SortedMap<String, String>> withImage(Map<String, String> labels) {
    SortedMap<String, String> all = new TreeMap<>();
    labels.forEach((key, value) -> {
      if (key.startsWith(IMAGE)) {
        all.put(key.substring(IMAGE.length()), value);
      }
    });
    if (all.isEmpty()) {
      return Optional.empty();
    }
    all.putAll(labels);
    return Optional.of(all);
  }

  /**
   * The labels that peers are matched against: by default, the namespace is named after the
   * network.
   */
  public static Map<String, String> inNetwork(String network, Map<String, String> labels) {
    Map<String, String> all = new TreeMap<>(labels);
    all.putIfAbsent(NAMESPACE_NAME, network);
    return all;
  }

  /** The ports that these labels name. */
  public static SortedMap<String, PortRange> namedPorts(SortedMap<String, String> labels) {
    SortedMap<String, PortRange> ports = new TreeMap<>();
    labels
        .subMap(PORT, PORT + Character.MAX_VALUE)
        .forEach((key, value) -> {
          String name = key.substring(PORT.length());
          try {
            ports.put(name, port(name, value));
          } catch (IllegalArgumentException _) {
            // An image may carry any label. A port that is not defined allows nothing.
          }
        });
    return Collections.unmodifiableSortedMap(ports);
  }

  /**
   * Reads a named port's definition; the protocol defaults to TCP.
   *
   * @throws IllegalArgumentException if the name or the port is invalid
   */
  public static PortRange port(String name, String text) {
    PortRange port = PortRange.parse(text.contains("/") ? text : "tcp/" + text);
    NamedPort named = new NamedPort(port.protocol(), name);
    if (port.first() != port.last()) {
      throw new IllegalArgumentException(
          "'" + named.name() + "' must be one port, such as tcp/8080");
    }
    return port;
  }
}
