package io.weft.linux.conntrack;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The connection tracking table of one network namespace. */
public interface Conntrack {
  /** The criteria by which the kernel can filter entries. A field that is 0 selects everything. */
  record Filter(int protocol, int markBits, int statusMask, int status) {
    public static final Filter ALL = new Filter(0, 0, 0, 0);

    public boolean matches(ConntrackEntry entry) {
      return (protocol == 0 || protocol == entry.protocol())
          && (entry.mark() & markBits) == markBits
          && (entry.status() & statusMask) == status;
    }
  }

  /** Lists the matching entries, after waiting for earlier purges. */
  Stream<ConntrackEntry> dump(Filter filter);

  /** Deletes stale entries in the background, so {@code stale} must be thread-safe. */
  CompletableFuture<Void> purge(Filter filter, Predicate<ConntrackEntry> stale);

  /** Visits every entry on a background thread. Unlike a dump, it has no size limit. */
  default CompletableFuture<Void> scan(Consumer<ConntrackEntry> visitor) {
    return purge(
        Filter.ALL,
        entry -> {
          visitor.accept(entry);
          return false;
        });
  }

  /** Deletes entries, ignoring those that have expired. */
  void delete(List<ConntrackEntry> entries);

  /**
   * Creates or updates copies in a zone, with their NAT, state and mark. For protocols with ports.
   */
  void copy(List<ConntrackEntry> entries, int zone);

  /** Creates entries for established TCP connections, except those that the zone already has. */
  void establish(List<ConntrackEntry.Flow> connections, int zone);

  /** Creates entries that match the same packets, but translate none. */
  void copyWithoutNat(Stream<ConntrackEntry> entries, int zone);
}
