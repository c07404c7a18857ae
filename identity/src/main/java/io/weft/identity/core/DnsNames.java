package io.weft.identity.core;

import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.WorkloadIdentity;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A certificate's DNS names, and those that it must omit. Clients trust the names, so a container
 * cannot choose freely. A voter that is given {@link #containerNames} arrives at the same names.
 */
final class DnsNames {
  /** Java refuses a TLS handshake message of more than 32 KiB. */
  private static final int MAX_BYTES = 24 << 10;

  /** The most that DER adds to a name. */
  private static final int FRAMING_BYTES = 3;

  private static final Pattern LABEL = Pattern.compile("[a-z0-9]([a-z0-9_-]{0,61}[a-z0-9])?");
  private static final Pattern CONTAINER_ID = Pattern.compile("[0-9a-f]{12}");

  /** Why a certificate lacks a name. */
  enum Omission {
    FULL("the certificate is full", "run fewer of the identity's containers on this host"),
    INVALID(
        "not a DNS label", "use at most 63 characters and no dot, and end with a letter or digit"),
    RESERVED(
        "another identity or a service has the name",
        "rename the container or alias, or give that service the identity's selector"),
    SCOPE(
        "this worker's scope does not list the name",
        "run 'weft node demote' with the host's scope and --endpoint-name on an admin");

    final String cause;
    final String remedy;

    Omission(String cause, String remedy) {
      this.cause = cause;
      this.remedy = remedy;
    }
  }

  final SortedSet<String> names = new TreeSet<>();
  final List<String> containerNames = new ArrayList<>();
  final SortedMap<String, Omission> omitted = new TreeMap<>();
  private final String domain;
  private int bytes;

  /** Takes the identity's name, its services' names and the containers' names, while they fit. */
  DnsNames(
      WorkloadIdentity identity,
      Collection<WorkloadIdentity> identities,
      List<Service> services,
      Grant host,
      List<String> ofContainers) {
    String network = identity.network();
    domain = "." + network + ".weft";
    add(identity.name());
    Set<String> reserved = new HashSet<>();
    identities.stream()
        .filter(i -> i.network().equals(network))
        .forEach(i -> reserved.add(i.name()));
    for (Service service : services.stream().filter(s -> s.network().equals(network)).toList()) {
      reserved.add(service.name());
      // Only if every endpoint with the identity is one of its backends.
      if (service.isBalanced()
          && service.balancing().selector().matches(identity.selector().labels())) {
        add(service.name());
      }
    }
    for (String given : ofContainers) {
      String name = given.toLowerCase(Locale.ROOT);
      if (!LABEL.matcher(name).matches()) { // a dot would reach other domains
        omitted.put(name, Omission.INVALID);
      } else if (reserved.contains(name)) {
        omitted.put(name, Omission.RESERVED);
      } else if (!mayClaim(host, given)) {
        if (!isContainerId(name)) { // nobody can list an ID in advance
          omitted.put(name, Omission.SCOPE);
        }
      } else if (add(name)) {
        containerNames.add(given);
      }
    }
    omitted.keySet().removeAll(names);
  }

  /** Orders names by how many containers have them, and puts the generated IDs last. */
  static List<String> byPriority(List<String> ofContainers) {
    Map<String, Integer> counts = new TreeMap<>();
    ofContainers.forEach(name -> counts.merge(name, 1, Integer::sum));
    return counts.keySet().stream()
        .sorted(
            Comparator.comparing(DnsNames::isContainerId)
                .thenComparingInt(name -> -counts.getOrDefault(name, 0)))
        .toList();
  }

  private static boolean isContainerId(String name) {
    return CONTAINER_ID.matcher(name).matches();
  }

  /** A worker chooses its containers' names, so they count only if its scope lists them. */
  private static boolean mayClaim(Grant host, String name) {
    return !host.isWorker() || (!host.scope().names().isEmpty() && host.scope().allowsName(name));
  }

  /** Adds a name, also within the network's domain, and returns whether it fitted. */
  private boolean add(String name) {
    int size = 2 * (name.length() + FRAMING_BYTES) + domain.length();
    if (bytes + size > MAX_BYTES) {
      omitted.put(name, Omission.FULL);
      return false;
    }
    bytes += size;
    for (String form : List.of(name, name + domain)) {
      if (Stream.of(form.split("\\.", -1)).allMatch(LABEL.asMatchPredicate())) {
        names.add(form);
      } else {
        omitted.put(form, Omission.INVALID);
      }
    }
    return true;
  }
}
