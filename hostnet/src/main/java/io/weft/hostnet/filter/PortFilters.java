package io.weft.hostnet.filter;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.nftables.TableState;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.PortFilter;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reconciles the filters inside endpoints' namespaces, for kernels that cannot filter on the host.
 * The filters outlive this process. No namespace is held open, since that would keep an exited
 * container's interfaces alive. Not thread-safe.
 */
public final class PortFilters {
  /**
   * The last requested filter, and the state of the kernel's table at that time.
   *
   * @param inherited whether the table is still the one that a former run wrote
   */
  private record Known(PortFilter filter, TableState state, boolean inherited) {}

  private final Kernel host;
  private final Map<String, Known> byEndpoint = new HashMap<>();

  /**
   * Open endpoints that could not be inspected. Each is reported only once, since most never had a
   * filter.
   */
  private final Set<String> unseen = new HashSet<>();

  /** Manages the filters of the endpoints whose bridge ports are in the host's namespace. */
  public PortFilters(Kernel host) {
    this.host = host;
  }

  /**
   * Restricts a new endpoint to receiving replies, until {@link #apply} sets its filter.
   *
   * @throws IllegalStateException with a one-line cause, if the filter cannot be installed
   */
  public void shut(LocalPort port) {
    PortFilter filter = PortFilter.closed(port);
    try {
      inside(filter, table -> reconcile(table, filter, true, new ArrayList<>()));
    } catch (RuntimeException e) {
      throw new IllegalStateException(failure(filter, e), e);
    }
  }

  /**
   * Applies each filter in its own transaction, skipping those that are already in place.
   *
   * @param settled whether all sources are known, so that those allowed only by a previous agent
   *     can be removed
   * @return the filters that had drifted, and those that could not be installed
   */
  public ApplyReport apply(List<PortFilter> filters, boolean settled) {
    List<String> found = new ArrayList<>();
    List<ApplyFailure> failures = new ArrayList<>();
    for (PortFilter filter : filters) {
      String device = filter.port().deviceName();
      Known known = byEndpoint.get(filter.port().endpointId());
      boolean staysOpen =
          filter.isOpen() && (known == null || known.state().equals(TableState.NONE));
      // An open one is looked at once, for what a former run may have left.
      if ((staysOpen && known != null) || host.link(device).isEmpty()) {
        continue;
      }
      try {
        inside(filter, table -> reconcile(table, filter, settled, found));
      } catch (RuntimeException e) {
        if (!staysOpen) {
          failures.add(new ApplyFailure(device, failure(filter, e)));
        } else if (unseen.add(filter.port().endpointId()) && !isReachable(filter)) {
          // One that is reachable has a kernel without nf_tables, where no filter can be left.
          failures.add(new ApplyFailure(device, mayStayShut(filter)));
        }
      }
    }
    return new ApplyReport(found, failures);
  }

  /** Calls {@link #forget} for each matching endpoint ID. */
  public void forgetIf(Predicate<String> test) {
    List.copyOf(byEndpoint.keySet()).stream().filter(test).forEach(this::forget);
  }

  /** Removes the filter, if any, of an endpoint whose interface is gone. */
  public void forget(String endpointId) {
    unseen.remove(endpointId);
    Known known = byEndpoint.remove(endpointId);
    if (known != null && !known.state().equals(TableState.NONE)) {
      try {
        inside(known.filter(), FilterTable::remove);
      } catch (LibcException | KernelException _) {
        // The namespace is gone, and the table with it.
      }
    }
  }

  /** The revision of the port's filter in its namespace; -1 if it has none. */
  public static long revision(Kernel inside, LocalPort port) {
    return FilterTable.revision(new FilterTable(inside, port).read());
  }

  /** Removes the port's filter from its namespace. */
  public static void remove(Kernel inside, LocalPort port) {
    new FilterTable(inside, port).remove();
  }

  private void reconcile(
      FilterTable table, PortFilter filter, boolean settled, List<String> found) {

    TableState state = table.read();
    if (state.equals(TableState.NONE)) {
      table.device(); // throws in a stranger's namespace, which has no such table either
    }
    Known known = byEndpoint.get(filter.port().endpointId());
    boolean damaged =
        state.equals(TableState.OVERSIZED) || (known != null && !known.state().equals(state));
    boolean inherited = known == null || (known.inherited() && !damaged);
    long written = FilterTable.revision(state);
    // The registry's copy on the disk may be older than what the former run had enforced.
    boolean ahead = inherited && written > filter.revision();
    // Sources that the former run knew may not have been heard of again yet (INV-NET-4).
    boolean early = inherited && written == filter.revision() && !settled;
    if (new Known(filter, state, ahead || early).equals(known)) {
      return;
    }
    if (!ahead) {
      change(table, state, filter, early);
    }
    TableState now = table.read();
    if (!filter.isOpen() && FilterTable.revision(now) < 0) {
      throw new IllegalStateException("its rules were removed as soon as they were set");
    }
    byEndpoint.put(filter.port().endpointId(), new Known(filter, now, ahead || early));
    if (damaged) {
      found.add("the filter of " + filter.port().deviceName() + " was modified or deleted");
    }
  }

  private static void change(
      FilterTable table, TableState state, PortFilter filter, boolean onlyAdd) {
    if (filter.isOpen()) {
      if (!state.equals(TableState.NONE)) {
        table.remove();
      }
    } else if (onlyAdd) {
      filter.allowed().ifPresent(table::admit);
    } else {
      table.write(filter);
    }
  }

  private void inside(PortFilter filter, Consumer<FilterTable> work) {
    try (Kernel inside = host.enter(filter.port().netns())) {
      work.accept(new FilterTable(inside, filter.port()));
    }
  }

  private static String failure(PortFilter filter, RuntimeException cause) {
    return ("policy cannot be enforced on endpoint %s in %s: %s; check that the kernel has nf_tables"
            + " (inet, ct) and that the path refers to the endpoint's namespace")
        .formatted(filter.port().endpointId(), filter.port().netns(), cause.getMessage());
  }

  private boolean isReachable(PortFilter filter) {
    try {
      inside(filter, FilterTable::device);
      return true;
    } catch (RuntimeException _) {
      return false;
    }
  }

  private static String mayStayShut(PortFilter filter) {
    return ("endpoint %s was not found in %s, so any existing filter stays in place; reattach it if"
            + " its traffic is blocked")
        .formatted(filter.port().endpointId(), filter.port().netns());
  }
}
