package io.weft.overlay.endpoint;

import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs the whole lifecycle for owners that have no engine to drive its steps. */
final class Attachments {
  private static final long RESTORE_RETRY_MILLIS = 5_000;

  /** An ID prefix has at least this many digits, so that nothing is detached by accident. */
  private static final int MIN_PREFIX = 4;

  private static final int MAX_LISTED = 8;

  private final EndpointHost host;
  private final EndpointTable table;
  private final Allocator allocator;
  private final Lifecycle lifecycle;

  /** When to recreate each of the host's own interfaces that is missing. */
  private final TreeMap<Owner, Long> restoreNanos = new TreeMap<>();

  Attachments(EndpointHost host, EndpointTable table, Allocator allocator, Lifecycle lifecycle) {
    this.host = host;
    this.table = table;
    this.allocator = allocator;
    this.lifecycle = lifecycle;
  }

  void attach(AttachOrder order, Reply<LocalEndpoint> reply) {
    Refusal invalid = AttachValidator.invalid(order);
    if (invalid == null) {
      invalid = unsupported(order);
    }
    if (invalid != null) {
      reply.refused(invalid);
      return;
    }
    Reply<LocalEndpoint> atomic =
        Reply.of(
            reply::done,
            refusal -> {
              LocalEndpoint begun = table.of(order.owner());
              if (begun != null && begun.record().id().equals(order.id())) {
                lifecycle.release(begun, refusal.message(), table::save, null);
              }
              reply.refused(refusal);
            });
    allocator.allocate(
        new EndpointRequest.Allocate(
            order.owner(),
            order.id(),
            order.network(),
            EndpointRequest.Families.ALL,
            AttachValidator.wanted(order),
            order.ip6(),
            List.of(),
            order.metadata(),
            Reply.of(
                _ ->
                    connect(
                        order.owner(),
                        order.metadata(),
                        order.netns(),
                        order.ifName(),
                        order.options(),
                        atomic),
                reply::refused)));
  }

  /** Why the network's kind rules the order out, or null. */
  private @Nullable Refusal unsupported(AttachOrder order) {
    NetworkKind kind =
        host.registry().network(order.network()).map(Network::kind).orElse(NetworkKind.OVERLAY);
    String reason =
        switch (kind) {
          case OVERLAY -> null;
          case INTERNAL ->
              order.options().defaultRoute() ? "is internal; omit --default-route" : null;
          case POOL -> "is an address pool; use an overlay network";
        };
    return reason == null
        ? null
        : new Refusal(Refusal.Kind.REFUSED, "network '" + order.network() + "' " + reason);
  }

  private void connect(
      Owner owner,
      Metadata metadata,
      String netns,
      String ifName,
      EndpointOptions options,
      Reply<LocalEndpoint> reply) {
    Reply<LocalEndpoint> thenJoin =
        Reply.of(
            created ->
                lifecycle.join(
                    new EndpointRequest.Join(
                        owner, metadata, created.netns(), Stage.JOINED, reply)),
            reply::refused);
    lifecycle.create(
        new EndpointRequest.Create(owner, List.of(owner), null, netns, ifName, options, thenJoin));
  }

  void detach(String idOrName, Reply<LocalEndpoint> reply) {
    List<LocalEndpoint> named = named(idOrName);
    List<LocalEndpoint> found = detachable(idOrName);
    if (named.isEmpty()) {
      reply.refused(
          new Refusal(
              Refusal.Kind.NOT_FOUND,
              "this host has no endpoint '%s'; 'weft endpoints' lists all".formatted(idOrName)));
    } else if (found.isEmpty()) {
      reply.refused(
          new Refusal(
              Refusal.Kind.REFUSED,
              "endpoint '%s' belongs to a container; run 'docker network disconnect %s %s'"
                  .formatted(
                      idOrName, named.getFirst().networkName(), named.getFirst().record().name())));
    } else if (found.size() > 1) {
      String ids =
          found.stream()
              .limit(MAX_LISTED)
              .map(e -> e.record().id())
              .collect(Collectors.joining(", "));
      reply.refused(
          new Refusal(
              Refusal.Kind.INVALID,
              "'%s' matches several endpoints; give more of the id: %s".formatted(idOrName, ids)));
    } else {
      LocalEndpoint endpoint = found.getFirst();
      lifecycle.release(endpoint, "it was detached meanwhile", table::save, reply);
      host.event("endpoint-detached", endpoint.record().name(), endpoint.networkName());
    }
  }

  /** Exact matches of ID or name, else matches of an ID prefix. */
  private List<LocalEndpoint> named(String text) {
    Collection<LocalEndpoint> all =
        table.published().values().stream().filter(e -> e.record().gateway() == null).toList();
    List<LocalEndpoint> exact =
        all.stream()
            .filter(e -> e.record().id().equals(text) || e.record().name().equals(text))
            .toList();
    return !exact.isEmpty() || text.length() < MIN_PREFIX
        ? exact
        : all.stream().filter(e -> e.record().id().startsWith(text)).toList();
  }

  /** Recreates the endpoint with the same addresses, retrying until that works. */
  void restore(LocalEndpoint endpoint) {
    restoreNanos.put(endpoint.owner(), host.now());
  }

  void runDue() {
    while (nextDeadlineNanos() <= host.now()) {
      Owner owner = Collections.min(restoreNanos.entrySet(), Map.Entry.comparingByValue()).getKey();
      restoreNanos.remove(owner);
      LocalEndpoint endpoint = table.of(owner);
      if (endpoint != null && !endpoint.stage().isPublished()) {
        recreate(endpoint);
      }
    }
  }

  private void recreate(LocalEndpoint endpoint) {
    if (host.registry().created()
        && host.registry().networkById(endpoint.record().networkId()).isEmpty()) {
      String why = "its network was removed";
      lifecycle.release(endpoint, why, table::save, null);
      host.event("endpoint-released", endpoint.record().name(), why);
      return;
    }
    table.put(endpoint.at(Stage.ALLOCATED));
    host.unwire(endpoint.record().id()); // an interrupted attempt may have left its veth pair
    connect(
        endpoint.owner(),
        Metadata.of(endpoint.record()),
        endpoint.netns(),
        endpoint.ifName(),
        endpoint.options(),
        Reply.of(
            _ -> {}, _ -> restoreNanos.put(endpoint.owner(), host.inMillis(RESTORE_RETRY_MILLIS))));
  }

  long nextDeadlineNanos() {
    return restoreNanos.isEmpty() ? Long.MAX_VALUE : Collections.min(restoreNanos.values());
  }

  List<LocalEndpoint> detachable(String idOrName) {
    return named(idOrName).stream().filter(e -> !e.owner().isEngine()).toList();
  }
}
