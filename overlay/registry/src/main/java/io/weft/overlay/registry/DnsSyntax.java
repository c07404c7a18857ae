package io.weft.overlay.registry;

import com.google.common.base.Ascii;
import com.google.common.base.Utf8;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPort;
import io.weft.overlay.registry.DnsRecordSet.Srv;
import java.net.InetAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the names and values of custom DNS records. Replicas also run this on the log and on
 * snapshots, so it must never become stricter, and new syntax needs a feature level.
 */
final class DnsSyntax {
  private static final int MAX_NAME_LENGTH = 253;
  private static final int DNS_PORT = 53;
  private static final Pattern NAME =
      Pattern.compile("(\\*\\.)?[a-z0-9_-]{1,63}(\\.[a-z0-9_-]{1,63})*");
  private static final Pattern IPV4 = Pattern.compile("[0-9]+(\\.[0-9]+){3}");
  private static final Pattern HOST_AND_PORT = Pattern.compile("(\\[.*]|[^:]*):([^:]*)");
  private static final Pattern OWN_RESOLVER = Pattern.compile("127\\.0\\.0\\.1[1-4]");

  private DnsSyntax() {}

  /** The name that a record or zone is stored under. */
  static String ownerName(String text) {
    String name =
        Ascii.toLowerCase(text.endsWith(".") ? text.substring(0, text.length() - 1) : text);
    if (name.length() > MAX_NAME_LENGTH) {
      throw invalid(text, "is too long; a DNS name has at most 253 characters");
    }
    if (IPV4.matcher(name).matches()) {
      throw invalid(text, "is an address, not a name; give it as the value of an A record");
    }
    if (!NAME.matcher(name).matches()) {
      throw invalid(
          text,
          name.contains("*")
              ? "is not a valid wildcard; use a form such as *.apps.example"
              : "is not a DNS name; use labels of 1 to 63 ASCII letters, digits, '-' or '_'");
    }
    return name;
  }

  /** The canonical spelling of a value. */
  static String value(DnsRecordSet.Type type, String text) {
    return switch (type) {
      case A, AAAA -> {
        IpAddress address = address(text);
        DnsRecordSet.Type needed = address.isIpv6() ? DnsRecordSet.Type.AAAA : DnsRecordSet.Type.A;
        if (type != needed) {
          throw invalid(text, "does not fit an " + type + " record; use type " + needed);
        }
        yield address.toString();
      }
      case CNAME -> target(text);
      case SRV -> {
        Srv srv = srv(text);
        yield srv.priority() + " " + srv.weight() + " " + srv.port() + " " + srv.target();
      }
      case TXT -> {
        int bytes = Utf8.encodedLength(text);
        if (bytes == 0 || bytes > RegistryLimits.MAX_TXT_BYTES) {
          throw new IllegalArgumentException(
              "a TXT value must have 1 to %d bytes, not %d"
                  .formatted(RegistryLimits.MAX_TXT_BYTES, bytes));
        }
        yield text;
      }
      case MX, PTR, NS, SOA, CAA, NAPTR, RR -> DnsData.parse(type, text, name -> name).text();
      case SCOPE -> {
        if (!text.equals(DnsRecordSet.HOST_SCOPE) && !text.equals(DnsRecordSet.CLUSTER_SCOPE)) {
          throw invalid(text, "is not a scope; use host or cluster");
        }
        yield text;
      }
      case FORWARD -> {
        if (text.equals(DnsRecordSet.DEFAULT_SERVERS) || text.equals(DnsRecordSet.NO_SERVERS)) {
          yield text;
        }
        IpPort server = server(text);
        IpAddress ip = IpAddress.of(server.ip());
        yield server.port() == DNS_PORT
            ? ip.toString()
            : (ip.isIpv6() ? "[" + ip + "]" : ip) + ":" + server.port();
      }
    };
  }

  static Srv srv(String text) {
    Matcher brief = HOST_AND_PORT.matcher(text);
    if (brief.matches()) {
      return new Srv(0, 0, number("port", brief.group(2), 1), target(brief.group(1)));
    }
    String[] parts = text.trim().split("\\s+", -1);
    if (parts.length != 4) {
      throw invalid(
          text, "is not an SRV value; use TARGET:PORT, or 'PRIORITY WEIGHT PORT TARGET' in quotes");
    }
    return new Srv(
        number("priority", parts[0], 0),
        number("weight", parts[1], 0),
        number("port", parts[2], 1),
        target(parts[3]));
  }

  static IpPort server(String text) {
    Matcher parts = HOST_AND_PORT.matcher(text);
    boolean hasPort = parts.matches();
    InetAddress ip = address(hasPort ? parts.group(1) : text).toInetAddress();
    if (ip.isAnyLocalAddress() || ip.isMulticastAddress()) {
      throw invalid(text, "is not a unicast address; give the address of a DNS server");
    }
    if (OWN_RESOLVER.matcher(ip.getHostAddress()).matches()) {
      throw invalid(text, "is Weft's own resolver; give the address of another DNS server");
    }
    return new IpPort(ip, hasPort ? number("port", parts.group(2), 1) : DNS_PORT);
  }

  static String target(String text) {
    if (text.contains("*")) {
      throw invalid(text, "cannot be a target; give a name without a wildcard");
    }
    return ownerName(text);
  }

  private static IpAddress address(String text) {
    if (text.contains("%")) {
      throw invalid(text, "names an interface, which differs between hosts; omit it");
    }
    return IpAddress.parse(text);
  }

  static int number(String what, String text, int min) {
    int value = text.matches("[0-9]{1,5}") ? Integer.parseInt(text) : -1;
    if (value < min || value > 65_535) {
      throw invalid(text, "is not a " + what + "; use " + min + " to 65535");
    }
    return value;
  }

  static IllegalArgumentException invalid(String text, String reason) {
    return new IllegalArgumentException("'" + text + "' " + reason);
  }
}
