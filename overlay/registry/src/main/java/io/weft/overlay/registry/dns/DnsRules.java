package io.weft.overlay.registry.dns;

import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.RegistryChange;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryData;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rules for custom DNS records and forwarded zones. */
public final class DnsRules {
  private static final CommandResult DONE = new CommandResult.Done(new CommandResult.Nothing());

  private DnsRules() {}

  static CommandResult put(RegistryData data, DnsRecordSet given, boolean merge) {
    Network network = data.networks.named(given.network());
    if (network == null) {
      return Refusals.noNetwork(data, given.network());
    }
    if (network.kind() == NetworkKind.POOL) {
      return Refusals.invalid("a pool has no resolver; use an overlay or internal network");
    }
    if (given.values().isEmpty()) {
      return Refusals.invalid("give at least one value");
    }
    DnsRecordSet old = data.dns.get(given.id());
    DnsRecordSet set =
        merge && old != null
            ? old.withValues(Stream.concat(old.values().stream(), given.values().stream()).toList())
            : given;
    String defect =
        set.type() == DnsRecordSet.Type.FORWARD ? zoneDefect(set) : recordDefect(data, set);
    if (defect != null) {
      return Refusals.invalid(defect);
    }
    if (set.values().size() > RegistryLimits.MAX_DNS_VALUES
        || set.valueBytes() > RegistryLimits.MAX_DNS_SET_BYTES) {
      return new Refused(
          RefusalCode.LIMIT,
          "a name can have %d values of one type, with %d bytes in total; remove some"
              .formatted(RegistryLimits.MAX_DNS_VALUES, RegistryLimits.MAX_DNS_SET_BYTES));
    }
    int bytes = data.dnsBytes + set.valueBytes() - (old == null ? 0 : old.valueBytes());
    if (bytes > RegistryLimits.MAX_DNS_BYTES
        || (old == null && data.dns.size() >= RegistryLimits.MAX_DNS_SETS)) {
      return new Refused(
          RefusalCode.LIMIT,
          "a cluster can have %d DNS record sets, with %d MiB of values; remove some, or forward a zone"
              .formatted(RegistryLimits.MAX_DNS_SETS, RegistryLimits.MAX_DNS_BYTES >> 20));
    }
    if (!set.equals(old)) {
      data.dns = data.dns.with(set.id(), set);
      data.dnsBytes = bytes;
      data.changedByName.add(new RegistryChange.DnsIs(set));
    }
    return DONE;
  }

  private static @Nullable String zoneDefect(DnsRecordSet zone) {
    if (zone.name().startsWith("*.")) {
      return "a zone includes its subdomains; omit the '*.'";
    }
    if (zone.name().equals("weft") || isWithin(zone.name(), zone.network() + ".weft")) {
      return "Weft resolves '%s' itself; to reach another cluster, give its network a different name and forward NETWORK.weft"
          .formatted(zone.name());
    }
    if (zone.values().size() > 1 && zone.servers().size() < zone.values().size()) {
      return "give either server addresses, or 'default' or 'none' alone";
    }
    if (isWithin(zone.name(), "weft") && zone.values().contains(DnsRecordSet.DEFAULT_SERVERS)) {
      return "names under 'weft' never go to the default servers; give a server's address";
    }
    return zone.values().size() > RegistryLimits.MAX_ZONE_SERVERS
        ? "give at most %d servers for a zone".formatted(RegistryLimits.MAX_ZONE_SERVERS)
        : null;
  }

  private static @Nullable String recordDefect(RegistryData data, DnsRecordSet set) {
    if (isWithin(set.name(), "weft")) {
      return "names under 'weft' are reserved; a record NAME also resolves as NAME.%s.weft"
          .formatted(set.network());
    }
    if (set.values().size() > 1
        && (set.type() == DnsRecordSet.Type.SCOPE || set.type() == DnsRecordSet.Type.SOA)) {
      return "a name has only one %s; to change it, use 'weft dns add --replace'"
          .formatted(set.type());
    }
    boolean alias = set.type() == DnsRecordSet.Type.CNAME;
    if (alias && set.values().size() > 1) {
      return "a CNAME has only one target; to change it, use 'weft dns add --replace'";
    }
    if (alias && set.target().equals(set.name())) {
      return "a CNAME cannot point to itself; give another target";
    }
    // RFC 1034, section 3.6.2.
    for (DnsRecordSet.Type other : DnsRecordSet.Type.values()) {
      if (set.type().isRecord()
          && other.isRecord()
          && alias != (other == DnsRecordSet.Type.CNAME)
          && data.dns.containsKey(set.id(other))) {
        return "a CNAME cannot share its name with other records; first remove the %s record of '%s'"
            .formatted(other, set.name());
      }
    }
    return null;
  }

  private static boolean isWithin(String name, String zone) {
    return ("." + name).endsWith("." + zone);
  }

  static CommandResult remove(RegistryData data, DnsRecordSet given) {
    DnsRecordSet old = data.dns.get(given.id());
    if (old == null || !old.values().containsAll(given.values())) {
      return new Refused(
          RefusalCode.UNKNOWN,
          "'%s' has no such %s record; see 'weft dns ls %s'"
              .formatted(given.name(), given.type(), given.network()));
    }
    List<String> kept = old.values().stream().filter(v -> !given.values().contains(v)).toList();
    if (!given.values().isEmpty() && !kept.isEmpty()) {
      return put(data, old.withValues(kept), false);
    }
    delete(data, old);
    return DONE;
  }

  public static void removeAll(RegistryData data, Network network) {
    DnsRecordSet.of(data.dns, network.name()).forEach(set -> delete(data, set));
  }

  private static void delete(RegistryData data, DnsRecordSet set) {
    data.dns = data.dns.without(set.id());
    data.dnsBytes -= set.valueBytes();
    data.disown(set.id());
    data.changedByName.add(new RegistryChange.DnsGone(set.id().name()));
  }
}
