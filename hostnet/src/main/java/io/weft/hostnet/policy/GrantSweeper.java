package io.weft.hostnet.policy;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.SetContents;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Schedules the expiry and eviction of grants, each time after a {@link ConnectionScan}. */
final class GrantSweeper {
  private static final Logger LOG = LoggerFactory.getLogger(GrantSweeper.class);

  /** Shorter than conntrack's TIME_WAIT, so that brief connections renew their grants too. */
  private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** The pause after a failed scan. */
  private static final long BACKOFF_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Kernel host;
  private final DomainGrants grants;
  private final SetContents contents;
  private final Function<String, List<String>> devices;
  private @Nullable ConnectionScan scan;
  private Map<String, List<InetAddress>> scanned = Map.of();
  private @Nullable Long lastPeriodic;
  private @Nullable Long lastFailure;

  GrantSweeper(
      Kernel host,
      DomainGrants grants,
      SetContents contents,
      Function<String, List<String>> devices) {
    this.host = host;
    this.grants = grants;
    this.contents = contents;
    this.devices = devices;
  }

  /** Starts a scan if one is due. */
  void start(long now) {
    if (scan != null || (lastFailure != null && now - lastFailure < BACKOFF_NANOS)) {
      return;
    }
    boolean periodic = lastPeriodic == null || now - lastPeriodic >= PERIOD_NANOS;
    if (periodic) {
      lastPeriodic = now;
    }
    scanned = grants.toSweep(now, periodic);
    if (!scanned.isEmpty()) {
      scan = scanFor(scanned.values());
    }
  }

  /** Adds an answer, and waits for room if lookups have outrun the scans. */
  boolean admit(long now, DomainGrants.Answer answer) {
    // The first scan may have begun before the endpoint filled up.
    for (int scans = 0; !grants.add(now, answer); scans++) {
      start(now);
      if (scans == 2 || !finish(now, true)) {
        return false;
      }
    }
    return true;
  }

  /** Sweeps if the scan is done, or after waiting for it. Returns whether it did. */
  boolean finish(long now, boolean wait) {
    ConnectionScan result = scan;
    if (result == null || !(wait || result.done.isDone())) {
      return false;
    }
    scan = null;
    if (!await(result, now)) {
      return false;
    }
    Map<String, List<IpPrefix>> sources = sourcesByDevice();
    for (var entry : scanned.entrySet()) {
      List<IpPrefix> own = sourcesOf(entry.getKey(), sources);
      Set<InetAddress> covered = new HashSet<>(entry.getValue());
      grants.sweep(
          now,
          entry.getKey(),
          result.from(own, false),
          result.from(own, true).or(ip -> !covered.contains(ip)));
    }
    return true;
  }

  /**
   * Removes the expired, unused grants that a plan would activate. Without a policy conntrack may
   * miss a connection, so {@code peers} gives the destinations of an endpoint's open sockets.
   */
  void sweepBefore(
      DesiredPolicy desired, long now, Function<FilterNetwork.Port, Set<InetAddress>> peers) {
    var due = grants.toSweepBefore(desired, now);
    if (due.isEmpty()) {
      return;
    }
    ConnectionScan result = scanFor(due.values());
    boolean complete = await(result, now);
    Map<String, List<IpPrefix>> sources = sourcesByDevice();
    for (FilterNetwork.Port port : due.keySet()) {
      String id = port.port().endpointId();
      Predicate<InetAddress> used = peers.apply(port)::contains;
      if (complete) {
        used = used.or(result.from(sourcesOf(id, sources), false));
      }
      grants.sweep(now, id, used, used);
    }
  }

  private ConnectionScan scanFor(Collection<List<InetAddress>> addresses) {
    return new ConnectionScan(
        host.conntrack(), addresses.stream().flatMap(List::stream).collect(Collectors.toSet()));
  }

  private boolean await(ConnectionScan result, long now) {
    try {
      result.done.join();
    } catch (CompletionException e) {
      LOG.warn("event=conntrack-scan-failed cause=\"{}\"", e.getMessage());
      lastFailure = now;
      return false;
    }
    return true;
  }

  private List<IpPrefix> sourcesOf(String endpointId, Map<String, List<IpPrefix>> sources) {
    // A port without a source check can have any address.
    return devices.apply(endpointId).stream()
        .flatMap(device ->
            sources.containsKey(device) || DeviceNames.isGateway(device)
                ? sources.getOrDefault(device, List.of()).stream()
                : IpBlock.ANY.stream().map(IpBlock::cidr))
        .toList();
  }

  /**
   * The prefixes that the source checks admit on each port, and the subnet of each gateway link.
   */
  private Map<String, List<IpPrefix>> sourcesByDevice() {
    Map<String, List<IpPrefix>> sources = new HashMap<>();
    for (String prefix : List.of(SetNames.OWN, SetNames.PREFIXES + SetNames.OWN)) {
      for (String set : contents.names(prefix + ".")) {
        int slash = set.indexOf('/');
        for (SetElement element : contents.of(set)) {
          byte[] key = element.bytes();
          IpAddress ip =
              IpAddress.ofBytes(Arrays.copyOfRange(key, Field.IIFNAME.bytes(), key.length));
          sources
              .computeIfAbsent(element.key().split("\0", 2)[0], _ -> new ArrayList<>())
              .add(
                  new IpPrefix(
                      ip, slash < 0 ? ip.bits() : Integer.parseInt(set.substring(slash + 1))));
        }
      }
    }
    for (InterfaceAddress own : host.addresses()) {
      if (DeviceNames.isGateway(own.device())) {
        sources
            .computeIfAbsent(own.device(), _ -> new ArrayList<>())
            .add(IpPrefix.around(own.prefix().ip(), own.prefix().length()));
      }
    }
    return sources;
  }
}
