package io.weft.identity.core;

import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.Scope;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.WorkloadIdentity;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides a certificate's DNS names. Clients trust these, so a container cannot choose freely. */
final class DnsNames {
  static final int MAX_CONTAINER_NAMES = 64;
  private static final int MAX_SERVICE_NAMES = 16;
  private static final int MAX_NAME_LENGTH = 253;
  private static final Pattern LABEL = Pattern.compile("[a-z0-9]([a-z0-9_-]{0,61}[a-z0-9])?");

  private DnsNames() {}

  /**
   * The container names that a host may put in a certificate. A worker chooses its containers'
   * names, so they count only if its scope has patterns for them.
   */
  static List<String> claimable(Grant host, Collection<String> names) {
    Scope scope = host.scope();
    return names.stream()
        .filter(name -> !host.isWorker() || (!scope.names().isEmpty() && scope.allowsName(name)))
        .map(name -> name.toLowerCase(Locale.ROOT))
        .filter(name -> LABEL.matcher(name).matches()) // a dot would reach other domains
        .distinct()
        .sorted()
        .limit(MAX_CONTAINER_NAMES)
        .toList();
  }

  /**
   * All names of a certificate, each also within the network's domain. A container's name cannot
   * stand in for that of one of the network's identities or services.
   */
  static SortedSet<String> of(
      WorkloadIdentity identity,
      Collection<WorkloadIdentity> identities,
      List<Service> services,
      List<String> claimable) {
    String network = identity.network();
    Set<String> reserved = new HashSet<>();
    identities.stream()
        .filter(i -> i.network().equals(network))
        .forEach(i -> reserved.add(i.name()));
    services.stream().filter(s -> s.network().equals(network)).forEach(s -> reserved.add(s.name()));
    Stream<String> ofServices =
        services.stream()
            .filter(s -> s.isBalanced() && s.network().equals(network))
            // Only if every endpoint with the identity is one of its backends.
            .filter(s -> s.balancing().selector().matches(identity.selector().labels()))
            .map(Service::name)
            .limit(MAX_SERVICE_NAMES);
    Stream<String> ofContainers = claimable.stream().filter(name -> !reserved.contains(name));
    return Stream.of(Stream.of(identity.name()), ofServices, ofContainers)
        .flatMap(names -> names)
        .flatMap(name -> Stream.of(name, name + "." + network + ".weft"))
        .filter(DnsNames::isValid)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static boolean isValid(String name) {
    return name.length() <= MAX_NAME_LENGTH
        && Stream.of(name.split("\\.", -1)).allMatch(label -> LABEL.matcher(label).matches());
  }
}
