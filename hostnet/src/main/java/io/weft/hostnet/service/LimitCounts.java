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
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Corrects the sets of {@link Places} from conntrack. The rules cannot count a connection that is
 * older than its set, or notice one that ends without a FIN or RST.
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

    /** The connections that hold a place, in the form of the census. */
    Set<SetElement> holders(Places places) {
      return in(places.holders()).stream().map(SetElement::mappedTo).collect(Collectors.toSet());
    }

    Set<String> values(NamedSet map, Predicate<SetElement> of) {
      return in(map).stream().filter(of).map(SetElement::value).collect(Collectors.toSet());
    }
  }

  private record Correction(List<SetElement> deleted, List<SetElement> added) {
    boolean isEmpty() {
      return deleted.isEmpty() && added.isEmpty();
    }
  }

  private final Kernel host;
  private List<ServiceNetwork> networks = List.of();
  private Map<Integer, Integer> zones = Map.of();
  private Set<Limit> limits = Set.of();
  private Set<Places> sets = Set.of();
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
    Set<Places> wanted = new LinkedHashSet<>();
    LimitRules.places(planned).values().forEach(wanted::addAll);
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
          .flatMap(set -> seat(set, census.establishedIn(set).stream().limit(set.limit())))
          .toList();
    } catch (CompletionException _) {
      return List.of(); // the recount that is due reports the cause
    }
  }

  /** The elements that give each connection a place, whose number is the connection's ID. */
  private static Stream<SetElement> seat(Places places, Stream<SetElement> connections) {
    return connections.flatMap(
        id -> Stream.of(SetElement.of(places.all().name(), id.bytes()), id.mappedTo(id.bytes())));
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

  boolean isCounting() {
    return !sets.isEmpty() && scan != null;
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
    Set<String> names =
        sets.stream()
            .flatMap(set -> Stream.of(set.all(), set.holders(), set.queue()))
            .map(NamedSet::name)
            .collect(Collectors.toSet());
    return new Reading(
        census,
        host.nftables().elements(ServiceRuleset.INET, names::contains).stream()
            .collect(Collectors.groupingBy(SetElement::set, Collectors.toSet())));
  }

  private void compare(@Nullable Reading earlier, Reading now) {
    if (earlier != null) {
      for (Places places : sets) {
        Correction correction = correction(places, earlier, now);
        commit(correction.deleted(), (table, e) -> table.deleteElements(e.set(), List.of(e)));
        commit(correction.added(), (table, e) -> table.addElements(e.set(), List.of(e)));
      }
    } else if (!sets.stream().allMatch(places -> correction(places, now, now).isEmpty())) {
      first = now;
    }
  }

  private static Correction correction(Places places, Reading earlier, Reading now) {
    Set<SetElement> ended =
        now.in(places.holders()).stream()
            .filter(earlier.in(places.holders())::contains)
            .filter(holder -> !now.census().open().contains(holder.mappedTo()))
            .collect(Collectors.toSet());
    Set<SetElement> uncounted = new LinkedHashSet<>(now.census().establishedIn(places));
    uncounted.retainAll(earlier.census().establishedIn(places));
    List<Reading> both = List.of(earlier, now);
    both.forEach(reading -> uncounted.removeAll(reading.holders(places)));
    Set<String> used = new HashSet<>();
    for (Reading reading : both) {
      used.addAll(reading.values(places.holders(), holder -> !ended.contains(holder)));
      // Queued places give way to open connections that have none.
      used.addAll(reading.values(places.queue(), _ -> uncounted.isEmpty()));
    }
    List<SetElement> unused =
        now.in(places.all()).stream()
            .filter(
                place -> earlier.in(places.all()).contains(place) && !used.contains(place.key()))
            .toList();
    int room = Math.max(0, places.limit() - now.in(places.all()).size() + unused.size());
    return new Correction(
        Stream.concat(ended.stream(), unused.stream()).toList(),
        seat(places, uncounted.stream().limit(room)).toList());
  }

  private void commit(List<SetElement> elements, BiConsumer<TableEditor, SetElement> edit) {
    elements.stream()
        .gather(Gatherers.windowFixed(BATCH))
        .forEach(batch -> commit(table -> batch.forEach(element -> edit.accept(table, element))));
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
