package io.weft.node.dns.host;

import io.weft.node.api.view.HostZonesView.HostZoneView;
import io.weft.node.dns.socket.Resolver;
import io.weft.node.dns.state.DnsState;
import io.weft.overlay.agent.control.Backoff;
import io.weft.overlay.dns.Zone;
import io.weft.vxlan.driver.DataPlane;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the zones of exposed networks to the host's own resolver. It has its own thread, so that a
 * slow systemd-resolved delays no container.
 */
public final class HostZones implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HostZones.class);
  private static final long FIRST_RETRY_MILLIS = 1_000;

  private final Function<DnsState.Exposed, Resolver> listen;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("weft-dns-host").daemon().factory());
  private final Map<DnsState.Exposed, Resolver> running = new HashMap<>();
  private volatile List<DnsState.Exposed> wanted = List.of();
  private volatile List<HostZoneView> status = List.of();
  private @Nullable Future<?> timer;
  private final Backoff retry = new Backoff(FIRST_RETRY_MILLIS, DataPlane.RESYNC.toMillis());

  public HostZones(Function<DnsState.Exposed, Resolver> listen) {
    this.listen = listen;
  }

  /** Sets the exposed networks without blocking. */
  public void update(List<DnsState.Exposed> next) {
    if (!next.equals(wanted)) {
      wanted = next;
      thread.execute(this::reconcile);
    }
  }

  public void reconcileNow() {
    CompletableFuture.runAsync(this::reconcile, thread).join();
  }

  public List<HostZoneView> status() {
    return status;
  }

  private void reconcile() {
    List<DnsState.Exposed> zones = wanted;
    running.keySet().stream()
        .filter(zone -> !zones.contains(zone))
        .toList()
        .forEach(this::withdraw);
    status = zones.stream().map(this::serve).toList();
    if (timer != null) {
      timer.cancel(false);
    }
    boolean failed = status.stream().anyMatch(zone -> zone.error() != null);
    long resyncMillis = DataPlane.RESYNC.toMillis();
    timer =
        zones.isEmpty()
            ? null
            : thread.schedule(
                this::reconcile, failed ? retry.millis() : resyncMillis, TimeUnit.MILLISECONDS);
    if (failed) {
      retry.increase();
    } else {
      retry.reset();
    }
  }

  private HostZoneView serve(DnsState.Exposed zone) {
    String domain = zone.network() + "." + Zone.DOMAIN;
    String server = zone.address().getHostAddress();
    String error;
    try {
      running.computeIfAbsent(zone, listen);
      boolean resolved = SystemdResolved.isPresent();
      if (resolved) {
        SystemdResolved.route(zone.link(), domain, server);
      }
      return new HostZoneView(zone.network(), domain, server, resolved, null);
    } catch (IOException e) {
      error = e.getMessage() + "; check that systemd-resolved runs";
    } catch (RuntimeException e) {
      error = String.valueOf(e.getMessage());
    }
    return new HostZoneView(zone.network(), domain, server, false, error);
  }

  private void withdraw(DnsState.Exposed zone) {
    Objects.requireNonNull(running.remove(zone)).close();
    try {
      if (SystemdResolved.isPresent()) {
        SystemdResolved.revert(zone.link());
      }
    } catch (IOException e) {
      LOG.debug("event=dns-revert-failed cause=\"{}\"", e.getMessage()); // usually the link is gone
    }
  }

  /** Leaves the domains routed, so that no query goes upstream while the agent is down. */
  @Override
  public void close() {
    thread.shutdownNow();
    thread.close();
    running.values().forEach(Resolver::close);
  }
}
