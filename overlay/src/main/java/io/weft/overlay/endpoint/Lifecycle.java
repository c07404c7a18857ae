package io.weft.overlay.endpoint;

import io.weft.linux.ip.MacAddress;
import io.weft.overlay.endpoint.EndpointRequest.Create;
import io.weft.overlay.endpoint.EndpointRequest.Join;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The transitions after allocation.
 *
 * <pre>
 * ALLOCATED --create--&gt; CREATED --join--&gt; (JOINING --join--&gt;) JOINED
 * JOINING, JOINED --leave--&gt; CREATED
 * any stage --release--&gt; interfaces removed, then addresses free
 * </pre>
 *
 * A step that fails leaves the endpoint in the stage before it.
 */
final class Lifecycle {
  private static final long CREATE_MILLIS = 30_000;

  private record Creating(long deadlineNanos, List<Reply<LocalEndpoint>> replies) {}

  private final EndpointHost host;
  private final EndpointTable table;
  private final Detachments detachments;
  private final PlanWait plans;
  private final TreeMap<String, Creating> creating = new TreeMap<>();

  Lifecycle(EndpointHost host, EndpointTable table, Detachments detachments, PlanWait plans) {
    this.host = host;
    this.table = table;
    this.detachments = detachments;
    this.plans = plans;
  }

  void create(Create request) {
    LocalEndpoint existing = table.of(request.owner());
    if (existing != null && existing.stage() != Stage.ALLOCATED) {
      if (request.owner().runtime() == Owner.Kind.HOST
          && !existing.options().equals(request.options())) {
        existing = existing.with(request.options());
        update(existing);
      }
      request.reply().done(existing);
      return;
    }
    Creating pending = existing == null ? null : creating.get(existing.record().id());
    if (pending != null) {
      pending.replies().add(request.reply());
      return;
    }
    List<LocalEndpoint> parts =
        existing != null ? List.of(existing) : allocated(request.allocations());
    Network network =
        parts.isEmpty()
            ? null
            : host.registry().networkById(parts.getFirst().record().networkId()).orElse(null);
    if (network == null) {
      request
          .reply()
          .refused(
              new Refusal(
                  Refusal.Kind.NOT_FOUND,
                  "the endpoint's addresses were released, or its network was removed; connect it again"));
      return;
    }
    EndpointRecord record = merged(parts, request.mac(), request.options());
    Refusal refusal = AllowedAddresses.check(request.options().allowedAddresses());
    refusal = refusal != null ? refusal : ScopeCheck.mac(host, record);
    if (refusal != null) {
      request.reply().refused(refusal);
      return;
    }
    LocalEndpoint endpoint =
        new LocalEndpoint(
            record,
            network.name(),
            request.netns(),
            request.ifName(),
            Stage.ALLOCATED,
            request.owner(),
            request.options());
    parts.stream().skip(1).forEach(table::remove); // the first has the same ID

    table.put(endpoint);
    creating.put(
        record.id(),
        new Creating(host.inMillis(CREATE_MILLIS), new ArrayList<>(List.of(request.reply()))));
    host.wire(wireOrder(endpoint, network));
  }

  /** Empty unless every owner holds unused addresses of one network. */
  private List<LocalEndpoint> allocated(List<Owner> owners) {
    List<LocalEndpoint> parts =
        owners.stream()
            .distinct()
            .map(table::of)
            .filter(Objects::nonNull)
            .filter(e -> e.stage() == Stage.ALLOCATED && !creating.containsKey(e.record().id()))
            .toList();
    long networks = parts.stream().map(e -> e.record().networkId()).distinct().count();
    return parts.size() == owners.size() && networks == 1 ? parts : List.of();
  }

  private static EndpointRecord merged(
      List<LocalEndpoint> parts, @Nullable MacAddress mac, EndpointOptions options) {
    EndpointRecord first = parts.getFirst().record();
    return new EndpointRecord(
        first.id(),
        first.name(),
        first.networkId(),
        first.vni(),
        parts.stream().flatMap(e -> e.record().ips().stream()).toList(),
        mac != null ? mac : first.mac(),
        first.labels(),
        parts.stream().mapToLong(e -> e.record().fence()).max().orElseThrow(),
        first.aliases(),
        first.ports(),
        options.allowedAddresses(),
        null);
  }

  private WireOrder wireOrder(LocalEndpoint endpoint, Network network) {
    EndpointRecord record = endpoint.record();
    boolean defaultRoute = endpoint.options().defaultRoute();
    boolean plugin = endpoint.owner().isPlugin();
    LocalEndpoint gateway = defaultRoute && plugin ? table.of(Owner.gateway(network.id())) : null;
    return new WireOrder(
        record.id(),
        endpoint.netns(),
        endpoint.ifName(),
        record.mac(),
        network.interfaceAddresses(record.ips()),
        host.mtu(network),
        network.vni(),
        host.policies().in(network.name()).selects(record.labels()),
        defaultRoute && !plugin,
        gateway == null ? List.of() : gateway.record().ips());
  }

  void wired(String id, @Nullable String error) {
    Creating done = creating.remove(id);
    LocalEndpoint endpoint = table.get(id);
    if (done == null || endpoint == null) {
      return;
    }
    if (error != null) {
      done.replies().forEach(reply -> reply.refused(new Refusal(Refusal.Kind.FAILED, error)));
      return;
    }
    LocalEndpoint created = endpoint.at(Stage.CREATED);
    table.put(created);
    if (created.owner().isEngine()) {
      table.save(); // other owners join within this step
    }
    done.replies().forEach(reply -> reply.done(created));
  }

  void join(Join request) {
    Reply<LocalEndpoint> reply = request.reply();
    LocalEndpoint before = table.of(request.owner());
    if (before == null || before.stage() == Stage.ALLOCATED) {
      reply.refused(
          new Refusal(Refusal.Kind.NOT_FOUND, "the endpoint has no interface; connect it again"));
      return;
    }
    EndpointRecord record = request.metadata().applyTo(before.record());
    Refusal refusal = AttachValidator.invalid(record.id(), request.metadata());
    if (refusal == null && !record.equals(before.record())) {
      refusal = ScopeCheck.metadata(host, request.owner(), record.id(), request.metadata());
      refusal = refusal != null ? refusal : table.quota().checkSize(before.record(), record);
    }
    if (refusal != null) {
      reply.refused(refusal);
      return;
    }
    Stage stage = Collections.max(List.of(before.stage(), request.stage()));
    LocalEndpoint joined = before.with(record).in(request.netns()).at(stage);
    if (stage.isPublished() && !before.stage().isPublished()) {
      if (!table.commit(joined, reply)) {
        return; // a restart would roll it back
      }
      host.publish(record);
    } else if (!joined.equals(before)) {
      update(joined);
    }
    if (before.stage().isPublished() || !stage.isPublished()) {
      reply.done(joined);
      return;
    }
    plans.begin(
        joined,
        Reply.of(
            reply::done,
            failure -> {
              leave(request.owner());
              reply.refused(failure);
            }));
    host.event("endpoint-attached", record.name(), joined.networkName());
  }

  void update(LocalEndpoint endpoint) {
    table.put(endpoint);
    table.save();
    if (endpoint.stage().isPublished()) {
      host.publish(endpoint.record());
    } else if (endpoint.owner().isEngine()) {
      // Causes a new plan, which closes the container's other way out until these labels are known.
      table.routed().siblingsOf(endpoint).stream()
          .filter(other -> other.stage().isPublished())
          .forEach(other -> host.publish(other.record()));
    }
  }

  boolean leave(Owner owner) {
    LocalEndpoint endpoint = table.of(owner);
    if (endpoint != null && endpoint.stage().isPublished()) {
      // An engine names the namespace with each join.
      update(endpoint.at(Stage.CREATED).in(owner.isEngine() ? "" : endpoint.netns()));
      host.withdraw(endpoint.record());
      plans.end(endpoint, "the endpoint was disconnected meanwhile");
    }
    return endpoint != null;
  }

  /**
   * Releases an endpoint and fails the requests that wait for it.
   *
   * @param save stores the table
   * @param reply responds once the interfaces are gone
   */
  void release(
      LocalEndpoint endpoint, String why, Runnable save, @Nullable Reply<LocalEndpoint> reply) {
    if (endpoint.stage().isPublished()) {
      host.withdraw(endpoint.record());
    }
    table.remove(endpoint);
    table.claims().released(endpoint);
    table.releases().add(endpoint.record());
    detachments.begin(endpoint, reply);
    save.run();
    plans.end(endpoint, why);
    Creating pending = creating.remove(endpoint.record().id());
    if (pending != null) {
      pending.replies().forEach(one -> one.refused(new Refusal(Refusal.Kind.REFUSED, why)));
    }
  }

  void runDue() {
    for (String id : List.copyOf(creating.keySet())) {
      Creating next = creating.get(id);
      if (next != null && next.deadlineNanos() <= host.now()) {
        wired(id, "timed out creating the endpoint's interfaces; see the agent's log");
      }
    }
  }

  long nextDeadlineNanos() {
    long next = Long.MAX_VALUE;
    for (Creating one : creating.values()) {
      next = Math.min(next, one.deadlineNanos());
    }
    return next;
  }
}
