package io.weft.overlay.endpoint;

import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tracks detached endpoints until their interfaces are gone, and retries failed removals. An
 * address is not reassigned while its interface exists (INV-IPAM-1).
 */
public final class Detachments {
  /** How long the removal of an interface may take. */
  public static final long REMOVE_MILLIS = 30_000;

  /** The retry delay after a failed removal. */
  public static final long RETRY_MILLIS = 2_000;

  private static final class Leaving {
    final LocalEndpoint endpoint;
    @Nullable Reply<LocalEndpoint> reply;

    /** Whether the interface's removal is in progress, and so must not be requested again. */
    boolean underWay;

    long dueNanos;

    Leaving(LocalEndpoint endpoint, @Nullable Reply<LocalEndpoint> reply) {
      this.endpoint = endpoint;
      this.reply = reply;
    }
  }

  private final EndpointHost host;
  private final Consumer<LocalEndpoint> gone;
  private final TreeMap<String, Leaving> leaving = new TreeMap<>();

  /**
   * Starts with no detachment in progress.
   *
   * @param gone called for each endpoint whose interfaces have been removed
   */
  Detachments(EndpointHost host, Consumer<LocalEndpoint> gone) {
    this.host = host;
    this.gone = gone;
  }

  /** Starts removing an endpoint's interfaces, and replies when they are gone. */
  void begin(LocalEndpoint endpoint, @Nullable Reply<LocalEndpoint> reply) {
    Leaving entry = new Leaving(endpoint, reply);
    leaving.put(endpoint.record().id(), entry);
    order(entry);
  }

  private void order(Leaving entry) {
    entry.underWay = true;
    entry.dueNanos = host.inMillis(REMOVE_MILLIS);
    host.unwire(entry.endpoint.record().id());
  }

  /** The detaching endpoints whose interfaces may still be there. */
  List<LocalEndpoint> all() {
    return leaving.values().stream().map(entry -> entry.endpoint).toList();
  }

  /** A removal has ended. */
  void unwired(String id, @Nullable String error) {
    Leaving entry = leaving.get(id);
    if (entry == null) {
      return;
    }
    if (error != null) {
      failed(entry, error);
      entry.underWay = false;
      entry.dueNanos = host.inMillis(RETRY_MILLIS);
      return;
    }
    leaving.remove(id);
    gone.accept(entry.endpoint);
    Reply<LocalEndpoint> reply = entry.reply;
    if (reply != null) {
      reply.done(entry.endpoint);
    }
  }

  private void failed(Leaving entry, String error) {
    Reply<LocalEndpoint> reply = entry.reply;
    entry.reply = null;
    if (reply != null) {
      reply.refused(
          new Refusal(
              Refusal.Kind.FAILED,
              "endpoint %s is off its network, but its interface is still there and is tried again: %s"
                  .formatted(entry.endpoint.record().name(), error)));
    }
  }

  void runDue() {
    if (leaving.isEmpty()) {
      return;
    }
    for (Leaving entry : List.copyOf(leaving.values())) {
      if (entry.dueNanos > host.now()) {
        continue;
      }
      if (entry.underWay) {
        failed(entry, "it was not removed in time; see the agent's log");
        entry.dueNanos = Long.MAX_VALUE;
      } else {
        order(entry);
      }
    }
  }

  long nextDeadlineNanos() {
    long next = Long.MAX_VALUE;
    for (Leaving entry : leaving.values()) {
      next = Math.min(next, entry.dueNanos);
    }
    return next;
  }
}
