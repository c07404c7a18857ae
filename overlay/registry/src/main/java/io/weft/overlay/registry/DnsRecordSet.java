package io.weft.overlay.registry;

import com.google.common.base.Utf8;
import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpPort;
import java.net.InetAddress;
import java.util.List;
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
  /** A record type. The log and snapshots store the constants by name. */
  public enum Type {
    A,
    AAAA,
    CNAME,
    SRV,
    TXT,
    /** Not a DNS type: the name is a zone, and the values are the servers that resolve it. */
    FORWARD;

    public static Type parse(String text) {
      for (Type type : values()) {
        if (type.name().equalsIgnoreCase(text)) {
          return type;
        }
      }
      throw new IllegalArgumentException(
          "'" + text + "' is not a supported type; use A, AAAA, CNAME, SRV, TXT or FORWARD");
    }
  }

  /** The data of an SRV record (RFC 2782). */
  public record Srv(int priority, int weight, int port, String target) {}

  public DnsRecordSet {
    name = DnsSyntax.ownerName(name);
    Stream<String> canonical = values.stream().map(text -> DnsSyntax.value(type, text)).distinct();
    values = (type == Type.FORWARD ? canonical : canonical.sorted()).toList();
  }

  /** One network's sets, found without visiting the others. */
  public static List<DnsRecordSet> of(PersistentMap<ResourceId, DnsRecordSet> all, String network) {
    return List.copyOf(all.range(key(network + "/"), key(network + "/~")).values());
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

  /** The values of a forwarded zone. */
  public List<IpPort> servers() {
    return values.stream().map(DnsSyntax::server).toList();
  }
}
