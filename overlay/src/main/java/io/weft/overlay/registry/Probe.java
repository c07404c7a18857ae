package io.weft.overlay.registry;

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

  /** Passes if a GET returns a status from 200 to 399. */
  record Http(int port, String path) implements Probe {
    @Override
    public String toString() {
      return "http:" + port + path;
    }
  }

  /** Passes if none of these TCP ports has a connection, which ends draining. */
  record Idle(List<Integer> ports) implements Probe {
    @Override
    public String toString() {
      return "idle:" + ports;
    }
  }

  /**
   * Reads {@code none}, {@code tcp[:PORT]} or {@code http[:PORT][/PATH]}.
   *
   * @param tcpPorts the first is the default
   */
  static Probe parse(String text, List<Integer> tcpPorts) {
    if (text.equals("none")) {
      return new None();
    }
    Matcher parts =
        Pattern.compile("(tcp(?!.*/)|http)(?::([0-9]{1,9})?)?(/[!-~]{0,254})?").matcher(text);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "'%s' is not a health check: use none, tcp, tcp:8080, http:/healthz or http:8080/healthz"
              .formatted(text));
    }
    if (parts.group(2) == null && tcpPorts.isEmpty()) {
      throw new IllegalArgumentException(
          "the service has no TCP port to check: name one, as in --health tcp:8080");
    }
    int port = parts.group(2) == null ? tcpPorts.getFirst() : Integer.parseInt(parts.group(2));
    ServiceSpec.checkRange("the health check's port", port, 1, ServicePort.MAX_PORT);
    return parts.group(1).equals("tcp")
        ? new Tcp(port)
        : new Http(port, Objects.requireNonNullElse(parts.group(3), "/"));
  }
}
