package io.weft.hostnet.service;

import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.TableEditor;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.ServiceNetwork;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.manager.ApplyFailure;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Corrects the sets of {@link LimitRules} from conntrack. The rules cannot count a connection that
 * is older than its set, or notice one that ends without a FIN or RST.
 *
 * <p>Connections come and go during a scan, so only a difference that two scans show is corrected.
 */
final class LimitCounts {
  private static final int BATCH = 1_000;

  private record Limit(String service, int connections) {}

  /** A scan of conntrack, and the sets' elements after it. */
  private record Reading(Census census, Map<String, Set<SetElement>> elements) {
    Set<SetElement> in(NamedSet set) {
      return elements.getOrDefault(set.name(), Set.of());
    }

    boolean agrees(NamedSet set) {
      return census.open().containsAll(in(set))
          && (in(set).size() >= set.size() || in(set).containsAll(census.establishedIn(set)));
    }
  }

  private final Kernel host;
  private List<ServiceNetwork> networks = List.of();
  private Map<Integer, Integer> zones = Map.of();
  private Set<Limit> limits = Set.of();
  private Set<NamedSet> sets = Set.of();
  private boolean due;
  private @Nullable CompletableFuture<Census> scan;
  private @Nullable Reading first;
  private List<ApplyFailure> failures = List.of();

  LimitCounts(Kernel host) {
    this.host = host;
  }

  /**
   * Takes a new plan before it is installed. If it has a new limit, the result is the elements with
   * which the sets must be created, or a full backend would take as many connections again.
   */
  List<SetElement> plan(List<ServiceNetwork> planned, Map<Integer, Integer> plannedZones) {
    Set<Limit> before = limits;
    limits =
        Connections.frontends(planned)
            .filter(Frontend::isLimited)
            .map(frontend -> new Limit(frontend.service(), frontend.limit().connections()))
            .collect(Collectors.toSet());
    Set<NamedSet> wanted = new LinkedHashSet<>();
    LimitRules.openSets(planned).values().forEach(wanted::addAll);
    if (!wanted.equals(sets) || !plannedZones.equals(zones)) {
      // A scan in progress knows nothing of the new sets.
      scan = null;
      first = null;
      due = true;
    }
    Set<Census.Client> departed = wanted.isEmpty() ? Set.of() : departed(networks, planned);
    sets = wanted;
    networks = planned;
    zones = plannedZones;
    if (!departed.isEmpty()) {
      first = null;
      scan = Census.take(host.conntrack(), networks, zones, departed);
    }
    if (sets.isEmpty() || before.containsAll(limits)) {
      return List.of();
    }
    try {
      Census census = Census.take(host.conntrack(), networks, zones, Set.of()).join();
      return sets.stream()
          .flatMap(set -> census.establishedIn(set).stream().limit(set.size()))
          .toList();
    } catch (CompletionException _) {
      return List.of(); // the recount that is due reports the cause
    }
  }

  private static Set<Census.Client> departed(
      List<ServiceNetwork> before, List<ServiceNetwork> now) {
    Set<Census.Client> departed = clients(before).collect(Collectors.toCollection(HashSet::new));
    clients(now).forEach(departed::remove);
    return departed;
  }

  private static Stream<Census.Client> clients(List<ServiceNetwork> networks) {
    return networks.stream()
        .flatMap(n -> n.clients().keySet().stream().map(ip -> new Census.Client(n.vni(), ip)));
  }

  /** Asks for a recount. */
  void schedule() {
    due = true;
  }

  /** Advances a recount without waiting for conntrack, and returns why the last one failed. */
  List<ApplyFailure> advance() {
    if (sets.isEmpty()) {
      failures = List.of();
      return failures;
    }
    CompletableFuture<Census> finished = scan;
    if (finished != null && finished.isDone()) {
      scan = null;
      Reading earlier = first;
      first = null;
      if (finished.isCompletedExceptionally()) {
        String cause = finished.exceptionNow().getMessage();
        failures = List.of(new ApplyFailure(null, "cannot count open connections: " + cause));
      } else {
        failures = List.of();
        compare(earlier, read(finished.resultNow()));
      }
    }
    if (scan == null && (due || first != null)) {
      due &= first != null;
      scan = Census.take(host.conntrack(), networks, zones, Set.of());
    }
    return failures;
  }

  private Reading read(Census census) {
    Set<String> names = sets.stream().map(NamedSet::name).collect(Collectors.toSet());
    return new Reading(
        census,
        host.nftables().elements(ServiceRuleset.INET, names::contains).stream()
            .collect(Collectors.groupingBy(SetElement::set, Collectors.toSet())));
  }

  private void compare(@Nullable Reading earlier, Reading now) {
    if (earlier != null) {
      sets.forEach(set -> correct(set, earlier, now));
    } else if (!sets.stream().allMatch(now::agrees)) {
      first = now;
    }
  }

  private void correct(NamedSet set, Reading earlier, Reading now) {
    List<SetElement> ended =
        now.in(set).stream()
            .filter(e -> earlier.in(set).contains(e) && !now.census().open().contains(e))
            .toList();
    List<SetElement> uncounted =
        now.census().establishedIn(set).stream()
            .filter(earlier.census().establishedIn(set)::contains)
            .filter(e -> !earlier.in(set).contains(e) && !now.in(set).contains(e))
            .limit(Math.max(0, set.size() - now.in(set).size() + ended.size()))
            .toList();
    for (int i = 0; i < Math.max(ended.size(), uncounted.size()); i += BATCH) {
      List<SetElement> deleted = ended.stream().skip(i).limit(BATCH).toList();
      List<SetElement> added = uncounted.stream().skip(i).limit(BATCH).toList();
      commit(
          table -> {
            table.deleteElements(set.name(), deleted);
            table.addElements(set.name(), added);
          });
    }
  }

  private void commit(Consumer<TableEditor> edits) {
    try {
      host.nftables().commit(ServiceRuleset.INET, false, edits);
    } catch (LibcException e) {
      // An element has expired, or new connections have filled the set. The next recount retries.
      if (e.errno() != Errno.ENOENT && e.errno() != Errno.ENFILE) {
        throw e;
      }
    }
  }
}
