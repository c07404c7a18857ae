package io.weft.vxlan.desired;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Destination ports of one protocol.
 *
 * @param first 1 to 65535; 0 for ICMP, which has none
 * @param last included
 */
public record PortRange(Protocol protocol, int first, int last) {
  private static final int MAX_PORT = 65_535;
  private static final Pattern TEXT =
      Pattern.compile("(tcp|udp|sctp)/([0-9]{1,9})(?:-([0-9]{1,9}))?");

  private static final Pattern PROTOCOL_LAST = Pattern.compile("^([0-9-]+)/(tcp|udp|sctp)$");

  /** The protocols that a filter can match. ICMP includes ICMPv6. */
  public enum Protocol {
    TCP(6),
    UDP(17),
    ICMP(1),
    SCTP(132);

    private final int number;

    Protocol(int number) {
      this.number = number;
    }

    /** Its IPv4 protocol number. */
    public int number() {
      return number;
    }
  }

  /** Checks the range. */
  public PortRange {
    if (protocol != Protocol.ICMP && (first < 1 || last < first || last > MAX_PORT)) {
      throw new IllegalArgumentException(
          "'" + text(protocol, first, last) + "': ports are from 1 to 65535, the lower one first");
    }
  }

  /**
   * Reads {@code tcp/5432}, {@code udp/8000-8100} or {@code icmp}, or Docker's {@code 80/tcp}, in
   * any case.
   *
   * @throws IllegalArgumentException one line that says what is wrong
   */
  public static PortRange parse(String text) {
    if (text.equalsIgnoreCase("icmp")) {
      return new PortRange(Protocol.ICMP, 0, 0);
    }
    String lower = text.toLowerCase(Locale.ROOT);
    Matcher parts = TEXT.matcher(lower);
    if (!parts.matches()
        && !parts.reset(PROTOCOL_LAST.matcher(lower).replaceFirst("$2/$1")).matches()) {
      throw new IllegalArgumentException(
          "'"
              + text
              + "' is not a port: use a form such as tcp/5432, udp/53, tcp/8000-8100 or icmp");
    }
    int first = Integer.parseInt(parts.group(2));
    String last = parts.group(3);
    return new PortRange(
        Protocol.valueOf(parts.group(1).toUpperCase(Locale.ROOT)),
        first,
        last == null ? first : Integer.parseInt(last));
  }

  /** Whether this range includes all of the other range. */
  public boolean contains(PortRange other) {
    return protocol == other.protocol && first <= other.first && other.last <= last;
  }

  private static String text(Protocol protocol, int first, int last) {
    String name = protocol.name().toLowerCase(Locale.ROOT);
    return protocol == Protocol.ICMP
        ? name
        : name + "/" + first + (last == first ? "" : "-" + last);
  }

  @Override
  public String toString() {
    return text(protocol, first, last);
  }
}
