package io.weft.overlay.registry.dns;

import io.weft.collect.PersistentMap;
import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.DnsRecordSet;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.ResourceId;
import io.weft.overlay.registry.state.RegistryData;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the CNAME records of a network that lead back to themselves, as the resolver would. */
public final class AliasLoops {
  private static final String LOOP = "CNAME records would loop";

  private final String network;
  private final PersistentMap<ResourceId, DnsRecordSet> all;

  private AliasLoops(PersistentMap<ResourceId, DnsRecordSet> all, String network) {
    this.all = all;
    this.network = network;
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
    Set<ResourceId> visited = new TreeSet<>();
    for (ChangeDns change : changes) {
      var now = new AliasLoops(data.dns, change.records().network());
      for (DnsRecordSet start : now.newlyReached(change)) {
        List<DnsRecordSet> loop = now.loopFrom(start, visited);
        if (!loop.isEmpty()
            && !new AliasLoops(before, now.network)
                .loopFrom(loop.getFirst(), new TreeSet<>())
                .containsAll(loop)) {
          return new Refused(RefusalCode.INVALID, describe(loop));
        }
      }
    }
    return null;
  }

  /** A new loop passes through a changed CNAME, or through a record that a removal uncovers. */
  private List<DnsRecordSet> newlyReached(ChangeDns change) {
    String name = change.records().name();
    if (change.action() != ChangeDns.Action.REMOVE) {
      return named(name).filter(set -> set.type() == change.records().type()).toList();
    }
    return Stream.concat(suffixes().stream().map(name::concat), Stream.of("*." + name))
        .flatMap(uncovered -> Stream.ofNullable(match(uncovered)))
        .toList();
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

  /** The loop that a record leads to, from its lowest name; empty if none, or if it was visited. */
  private List<DnsRecordSet> loopFrom(DnsRecordSet start, Set<ResourceId> visited) {
    List<DnsRecordSet> path = new ArrayList<>();
    DnsRecordSet at = start;
    while (at != null && at.type() == DnsRecordSet.Type.CNAME && visited.add(at.id())) {
      path.add(at);
      at = match(at.target());
    }
    if (at == null || !path.contains(at)) {
      return List.of();
    }
    List<DnsRecordSet> loop = path.subList(path.indexOf(at), path.size());
    Collections.rotate(
        loop, -loop.indexOf(Collections.min(loop, Comparator.comparing(DnsRecordSet::name))));
    return loop;
  }

  /** The longest match among records and wildcards; null if there is none or a zone is longer. */
  private @Nullable DnsRecordSet match(String name) {
    DnsRecordSet found = owner(name);
    String domain = name;
    while (found == null
        && domain.contains(".")
        && named(domain).noneMatch(set -> set.type() == DnsRecordSet.Type.FORWARD)
        && !domain.equals(network + ".weft")) {
      domain = domain.substring(domain.indexOf('.') + 1);
      found = owner("*." + domain);
    }
    return found;
  }

  private @Nullable DnsRecordSet owner(String name) {
    return suffixes().stream()
        .filter(name::endsWith)
        .flatMap(suffix -> named(name.substring(0, name.length() - suffix.length())))
        .filter(set -> set.type().isRecord())
        .findFirst()
        .orElse(null);
  }

  private List<String> suffixes() {
    return List.of("", "." + network, "." + network + ".weft");
  }

  private Stream<DnsRecordSet> named(String name) {
    return DnsRecordSet.of(all, network + "/" + name).stream()
        .filter(set -> set.name().equals(name));
  }
}
