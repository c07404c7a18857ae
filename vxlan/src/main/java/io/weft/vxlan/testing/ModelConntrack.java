package io.weft.vxlan.testing;

import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.conntrack.ConntrackEntry;
import io.weft.linux.ffi.Errno;
import io.weft.linux.netlink.NetlinkException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Conntrack in memory. No packet creates an entry; {@link #copy} does. */
public final class ModelConntrack implements Conntrack {
  private record Key(int zone, ConntrackEntry.Flow flow) {}

  private final Map<Key, ConntrackEntry> table = new LinkedHashMap<>();
  private boolean rejecting;

  /** Makes changes fail. */
  public void reject(boolean all) {
    rejecting = all;
  }

  private void requireWritable() {
    if (rejecting) {
      throw new NetlinkException(Errno.ENOBUFS, "conntrack");
    }
  }

  @Override
  public Stream<ConntrackEntry> dump(Filter filter) {
    return List.copyOf(table.values()).stream().filter(filter::matches);
  }

  @Override
  public CompletableFuture<Void> purge(Filter filter, Predicate<ConntrackEntry> stale) {
    return CompletableFuture.runAsync(
        () -> delete(dump(filter).filter(stale).toList()), Runnable::run);
  }

  @Override
  public void delete(List<ConntrackEntry> entries) {
    requireWritable();
    entries.forEach(entry -> table.remove(new Key(entry.zone(), entry.flow())));
  }

  @Override
  public void copy(List<ConntrackEntry> entries, int zone) {
    requireWritable();
    for (ConntrackEntry e : entries) {
      table.put(
          new Key(zone, e.flow()),
          new ConntrackEntry(
              zone,
              e.protocol(),
              e.source(),
              e.destination(),
              e.translatedSource(),
              e.translatedDestination(),
              e.status(),
              e.mark(),
              e.tcpState(),
              e.encoded()));
    }
  }

  /** Accepts only an empty list, since the model has no sockets. */
  @Override
  public void establish(List<ConntrackEntry.Flow> connections, int zone) {
    if (!connections.isEmpty()) {
      throw new UnsupportedOperationException("the model has no sockets");
    }
  }

  @Override
  public void copyWithoutNat(Stream<ConntrackEntry> entries, int zone) {
    copy(entries.toList(), zone);
  }
}
