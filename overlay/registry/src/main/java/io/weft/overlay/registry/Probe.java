package io.weft.overlay.registry;

import io.weft.vxlan.desired.PortRange;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A test that a host runs inside one of its endpoints. */
public sealed interface Probe {
  /** Always passes. */
  record None() implements Probe {
    @Override
    public String toString() {
      return "none";
    }
  }

  /** Passes if the port accepts a connection. */
  record Tcp(int port) implements Probe {
    @Override
    public String toString() {
      return "tcp:" + port;
    }
  }

  /** Passes if a socket is bound to the port. */
  record Udp(int port) implements Probe {
    @Override
    public String toString() {
      return "udp:" + port;
    }
  }

  /** Passes if a GET returns a status from 200 to 399. */
  record Http(int port, String path) implements Probe {
    @Override
    public String toString() {
      return "http:" + port + path;
    }
  }

  /** Lists the connections to these TCP ports, or to all if there are none, for a drain. */
  record Idle(List<Integer> ports) implements Probe {
    @Override
    public String toString() {
      return "idle:" + ports;
    }
  }

  /**
   * Reads {@code none}, {@code tcp[:PORT]}, {@code udp[:PORT]} or {@code http[:PORT][/PATH]}.
   *
   * @param ports the first target of the check's protocol is the default
   */
  static Probe parse(String text, List<ServicePort> ports) {
    if (text.equals("none")) {
      return new None();
    }
    Matcher parts =
        Pattern.compile("((?:tcp|udp)(?!.*/)|http)(?::([0-9]{1,9})?)?(/[!-~]{0,254})?")
            .matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "'%s' is not a health check: use none, tcp, tcp:8080, udp, http:/healthz or http:8080/healthz"
              .formatted(text));
    }
    String kind = parts.group(1);
    PortRange.Protocol protocol =
        kind.equals("udp") ? PortRange.Protocol.UDP : PortRange.Protocol.TCP;
    List<Integer> targets = ServiceSpec.targets(ports, protocol);
    if (parts.group(2) == null && targets.isEmpty()) {
      throw new IllegalArgumentException(
          "the service has no %s port to check: name one, as in --health %s:8080"
              .formatted(protocol.name(), kind));
    }
    int port = parts.group(2) == null ? targets.getFirst() : Integer.parseInt(parts.group(2));
    ServiceSpec.checkRange("the health check's port", port, 1, ServicePort.MAX_PORT);
    return switch (kind) {
      case "tcp" -> new Tcp(port);
      case "udp" -> new Udp(port);
      default -> new Http(port, Objects.requireNonNullElse(parts.group(3), "/"));
    };
  }
}
