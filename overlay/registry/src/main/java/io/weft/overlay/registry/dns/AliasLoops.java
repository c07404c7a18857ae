package io.weft.overlay.registry.dns;

import io.weft.collect.PersistentMap;
import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.state.RegistryData;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds the CNAME records of a network that lead back to themselves, as the resolver would. */
public final class AliasLoops {
  private static final String LOOP = "CNAME records would loop";

  private final String network;
  private final Map<String, DnsRecordSet> owners = new TreeMap<>();
  private final Set<String> zones = new TreeSet<>();

  private AliasLoops(PersistentMap<ResourceId, DnsRecordSet> all, String network) {
    this.network = network;
    for (DnsRecordSet set : DnsRecordSet.of(all, network)) {
      if (set.type() == DnsRecordSet.Type.FORWARD) {
        zones.add(set.name());
      } else if (set.type().isRecord()) {
        owners.put(set.name(), set);
      }
    }
  }

  /**
   * Refuses the applied changes if they close a loop. Older feature levels accepted loops, so their
   * logs replay unchanged and their loops block no other change.
   */
  public static @Nullable Refused check(
      PersistentMap<ResourceId, DnsRecordSet> before, RegistryData data, List<ChangeDns> changes) {
    if (!Capability.DNS_TYPES.availableAt(data.featureLevel)) {
      return null;
    }
    Set<String> networks = new TreeSet<>();
    for (ChangeDns change : changes) {
      if (change.action() == ChangeDns.Action.REMOVE
          || change.records().type() == DnsRecordSet.Type.CNAME) {
        networks.add(change.records().network());
      }
    }
    for (String network : networks) {
      var old = new AliasLoops(before, network).loops();
      for (List<DnsRecordSet> loop : new AliasLoops(data.dns, network).loops()) {
        if (old.stream()
            .noneMatch(known -> known.contains(loop.getFirst()) && known.containsAll(loop))) {
          return new Refused(RefusalCode.INVALID, describe(loop));
        }
      }
    }
    return null;
  }

  public static boolean isLoop(Refused refused) {
    return refused.message().startsWith(LOOP);
  }

  private static String describe(List<DnsRecordSet> loop) {
    List<String> steps = loop.stream().limit(8).map(s -> s.name() + " -> " + s.target()).toList();
    String remedy = "change or remove one of these records first";
    for (int i = 0; i < loop.size(); i++) {
      DnsRecordSet alias = loop.get(i);
      if (loop.get((i + 1) % loop.size()).name().startsWith("*.")) {
        remedy =
            "the wildcard also matches '%s', so that name needs its own A record, or 'weft dns forward %s %s SERVER'"
                .formatted(alias.target(), alias.network(), alias.target());
      }
    }
    return "%s (%s); %s".formatted(LOOP, String.join(", ", steps), remedy);
  }

  private List<List<DnsRecordSet>> loops() {
    List<List<DnsRecordSet>> loops = new ArrayList<>();
    Set<String> visited = new TreeSet<>();
    for (DnsRecordSet start : owners.values()) {
      List<DnsRecordSet> path = new ArrayList<>();
      DnsRecordSet at = start;
      while (at != null && at.type() == DnsRecordSet.Type.CNAME && visited.add(at.name())) {
        path.add(at);
        at = match(at.target());
      }
      if (at != null && path.contains(at)) {
        loops.add(path.subList(path.indexOf(at), path.size()));
      }
    }
    return loops;
  }

  /** The longest match among records and wildcards; null if there is none or a zone is longer. */
  private @Nullable DnsRecordSet match(String name) {
    DnsRecordSet found = owner(name);
    String domain = name;
    while (found == null
        && domain.contains(".")
        && !zones.contains(domain)
        && !domain.equals(network + ".weft")) {
      domain = domain.substring(domain.indexOf('.') + 1);
      found = owner("*." + domain);
    }
    return found;
  }

  private @Nullable DnsRecordSet owner(String name) {
    for (String suffix : List.of("", "." + network, "." + network + ".weft")) {
      DnsRecordSet set =
          name.endsWith(suffix)
              ? owners.get(name.substring(0, name.length() - suffix.length()))
              : null;
      if (set != null) {
        return set;
      }
    }
    return null;
  }
}
