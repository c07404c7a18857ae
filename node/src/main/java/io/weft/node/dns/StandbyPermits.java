package io.weft.node.dns;

import io.weft.hostnet.policy.DomainGrants;
import io.weft.hostnet.policy.InstalledGrants;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.node.dns.rules.Permits;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A standby resolver cannot change the filter, so it only confirms what an agent has permitted. */
final class StandbyPermits implements Permits {
  private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final NetworkNamespace host;

  /** The state may predate the filter. Read once, because {@link #refuses} must not block. */
  private final InstalledGrants atStart;

  private @Nullable InstalledGrants snapshot;
  private long readNanos;

  StandbyPermits(NetworkNamespace host) {
    this.host = host;
    atStart = installed();
  }

  @Override
  public boolean refuses(List<String> endpointIds, String name) {
    return endpointIds.stream().anyMatch(atStart::restricts);
  }

  @Override
  public CompletableFuture<Void> permit(
      List<String> endpointIds, String name, List<InetAddress> addresses, int ttlSeconds) {
    var answer = new DomainGrants.Answer(endpointIds, name, addresses, ttlSeconds);
    return CompletableFuture.runAsync(() -> {
      if (!installed().contains(answer)) {
        throw new IllegalStateException("the answer has a new address");
      }
    });
  }

  private synchronized InstalledGrants installed() {
    if (snapshot == null || System.nanoTime() - readNanos > MAX_AGE_NANOS) {
      try (LinuxNftables nftables = new LinuxNftables(host::run, false)) {
        snapshot = new InstalledGrants(nftables);
      }
      readNanos = System.nanoTime();
    }
    return snapshot;
  }
}
