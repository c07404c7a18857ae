package io.weft.overlay.registry;

import com.google.common.base.Utf8;
import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpPort;
import java.net.InetAddress;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * A network's custom DNS records of one name and type (an RRset), or a zone that it forwards.
 *
 * <p>The constructor makes the name and values canonical, so that different spellings compare
 * equal. It throws {@link IllegalArgumentException} if one is malformed.
 *
 * @param network the network's name
 * @param name lower case, without a trailing dot; a wildcard starts with {@code *.}
 * @param values sorted, except that a zone's servers stay in order of preference
 */
public record DnsRecordSet(String network, String name, Type type, List<String> values) {
  /** In place of a zone's servers: the client's usual ones. */
  public static final String DEFAULT_SERVERS = "default";

  /** In place of a zone's servers: its unknown names do not exist. */
  public static final String NO_SERVERS = "none";

  public static final String HOST_SCOPE = "host";
  public static final String CLUSTER_SCOPE = "cluster";

  /** A record type. The log and snapshots store the constants by name. */
  public enum Type {
    A(1, ""),
    AAAA(28, ""),
    CNAME(5, ""),
    SRV(33, ""),
    TXT(16, ""),
    /** Not a DNS type: the name is a zone, and the values are the servers that resolve it. */
    FORWARD(0, ""),
    MX(15, "PREFERENCE HOST"),
    PTR(12, "NAME"),
    NS(2, "HOST"),
    SOA(6, "HOST MAILBOX SERIAL REFRESH RETRY EXPIRE MINIMUM"),
    CAA(257, "CRITICAL TAG VALUE"),
    NAPTR(35, "ORDER PREFERENCE FLAGS SERVICE REGEXP REPLACEMENT"),
    /** Records of any other type. */
    RR(0, "CODE HEX"),
    /** Not a DNS type: whether a name means the containers of the client's host or of all hosts. */
    SCOPE(0, "");

    private final int code;
    private final String form;

    Type(int code, String form) {
      this.code = code;
      this.form = form;
    }

    int code() {
      return code;
    }

    /** The fields of a value that {@link DnsData} parses. */
    String form() {
      return form;
    }

    public boolean isRecord() {
      return this != FORWARD && this != SCOPE;
    }

    public static Type parse(String text) {
      for (Type type : values()) {
        if (type.name().equalsIgnoreCase(text)) {
          return type;
        }
      }
      throw new IllegalArgumentException(
          "'"
              + text
              + "' is not a supported type; use A, AAAA, CNAME, SRV, TXT, MX, PTR, NS, SOA, CAA, NAPTR, FORWARD or SCOPE, or RR with 'CODE HEX' for any other");
    }
  }

  /** The data of an SRV record (RFC 2782). */
  public record Srv(int priority, int weight, int port, String target) {}

  public DnsRecordSet {
    name = DnsSyntax.ownerName(name);
    Stream<String> canonical = values.stream().map(text -> DnsSyntax.value(type, text)).distinct();
    values = (type == Type.FORWARD ? canonical : canonical.sorted()).toList();
  }

  /** The sets of NETWORK or of NETWORK/NAME, found without visiting the others. */
  public static List<DnsRecordSet> of(PersistentMap<ResourceId, DnsRecordSet> all, String scope) {
    return List.copyOf(all.range(key(scope + "/"), key(scope + "/~")).values());
  }

  private static ResourceId key(String text) {
    return new ResourceId(ResourceId.Kind.DNS, text);
  }

  public ResourceId id() {
    return id(type);
  }

  /** The ID of the set with the same name and the given type. */
  public ResourceId id(Type other) {
    return key(network + "/" + name + "/" + other);
  }

  public DnsRecordSet withValues(List<String> next) {
    return new DnsRecordSet(network, name, type, next);
  }

  public int valueBytes() {
    return values.stream().mapToInt(Utf8::encodedLength).sum();
  }

  /** The values of an A or AAAA set. */
  public List<InetAddress> addresses() {
    return values.stream().map(InetAddress::ofLiteral).toList();
  }

  /** The value of a CNAME. */
  public String target() {
    return values.getFirst();
  }

  /** The values of an SRV set. */
  public List<Srv> services() {
    return values.stream().map(DnsSyntax::srv).toList();
  }

  /** The values of the other record types, with their names completed by {@code qualify}. */
  public List<DnsData> data(UnaryOperator<String> qualify) {
    return values.stream().map(text -> DnsData.parse(type, text, qualify)).toList();
  }

  /** The addresses among the values of a forwarded zone. */
  public List<IpPort> servers() {
    return values.stream()
        .filter(text -> !text.equals(DEFAULT_SERVERS) && !text.equals(NO_SERVERS))
        .map(DnsSyntax::server)
        .toList();
  }

  /** What every host must support before the registry stores this set. */
  public Capability requirement() {
    return switch (type) {
      case A, AAAA, CNAME, SRV, TXT -> Capability.DNS_RECORDS;
      case FORWARD ->
          servers().size() == values.size() ? Capability.DNS_RECORDS : Capability.DNS_TYPES;
      case MX, PTR, NS, SOA, CAA, NAPTR, RR -> Capability.DNS_TYPES;
      case SCOPE -> Capability.HOST_LOCAL_NAMES;
    };
  }
}
