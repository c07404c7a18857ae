package io.weft.overlay.agent.scopes;

import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.hosts.WorkerCommands;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.vxlan.desired.AddressExpiry;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Renews an ephemeral host's membership, and tells the kernel when to stop its endpoints' traffic.
 * That deadline counts from the sending of the last committed renewal, so it precedes the removal
 * (INV-IPAM-1). Either clock can end it: the monotonic one stops in a suspend, and the wall clock
 * can be set back.
 */
public final class RenewalController implements Controller {
  private static final long CHECK_MILLIS = 1_000;

  /** How long requests wait for the first renewal. */
  private static final long FIRST_RENEWAL_MILLIS = 15_000;

  private static final int MAX_WAITING = 1024;
  private static final Problem EXPIRED =
      Problem.fail(
          "membership-expired",
          "this ephemeral host has not renewed its membership, so it may not use its addresses",
          "connect it to a quorum of voters");

  private record Sent(long nanos, long wallMillis) {}

  private final ClusterContext cluster;
  private final HostContext context;
  private final Deque<Signal.MayAllocate> waiting = new ArrayDeque<>();
  private @Nullable EphemeralTimes times;
  private @Nullable Sent renewed;
  private AddressExpiry expiry = AddressExpiry.NEVER;
  private boolean renewing;
  private long startedNanos;
  private long checkNanos = Long.MAX_VALUE;

  public RenewalController(ClusterContext cluster) {
    this.cluster = cluster;
    context = cluster.context();
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Signal.RegistryUpdated.class, _ -> readGrant());
  }

  @Override
  public void start() {
    readGrant();
  }

  private void readGrant() {
    EphemeralTimes next =
        cluster
            .replica()
            .view()
            .grant(context.self)
            .filter(Grant::isEphemeral)
            .map(grant -> new EphemeralTimes(grant.ephemeralMillis()))
            .orElse(null);
    if (!Objects.equals(next, times)) {
      times = next;
      renewed = null;
      startedNanos = context.now();
      checkNanos = context.now();
      set(next == null ? AddressExpiry.NEVER : AddressExpiry.INHERITED);
    }
  }

  public AddressExpiry expiry() {
    return expiry;
  }

  private void set(AddressExpiry next) {
    if (!next.equals(expiry)) {
      expiry = next;
      context.endpointsChanged();
    }
  }

  /** Lets an allocation proceed unless this host's blocks may have been reassigned. */
  public void whenValid(Signal.MayAllocate request) {
    expireIfDue();
    if (isStarting() && waiting.size() < MAX_WAITING) {
      waiting.addLast(request);
    } else if (times == null || renewed != null) {
      request.proceed().run();
    } else {
      request
          .refuse()
          .accept(new Refusal(Refusal.Kind.NO_QUORUM, EXPIRED.message() + "; " + EXPIRED.remedy()));
    }
  }

  private boolean isStarting() {
    return expiry.equals(AddressExpiry.INHERITED)
        && millisSince(startedNanos) < FIRST_RENEWAL_MILLIS;
  }

  private long millisSince(long nanos) {
    return (context.now() - nanos) / HostContext.NANOS_PER_MILLI;
  }

  private long ageMillis(Sent sent) {
    return Math.max(millisSince(sent.nanos()), context.out().wallMillis() - sent.wallMillis());
  }

  private void expireIfDue() {
    if (times != null
        && (renewed == null ? millisSince(startedNanos) : ageMillis(renewed))
            >= times.validMillis()) {
      renewed = null;
      set(AddressExpiry.EXPIRED);
    }
  }

  @Override
  public void runDue() {
    if (checkNanos > context.now()) {
      return;
    }
    checkNanos = times == null ? Long.MAX_VALUE : context.inMillis(CHECK_MILLIS);
    expireIfDue();
    if (times != null
        && !renewing
        && cluster.replica().view().active(context.self)
        && (renewed == null || ageMillis(renewed) >= times.renewMillis())) {
      renew();
    }
    while (!waiting.isEmpty() && !isStarting()) {
      whenValid(waiting.removeFirst());
    }
  }

  private void renew() {
    renewing = true;
    Sent sent = new Sent(context.now(), context.out().wallMillis());
    cluster
        .proposer()
        .submit(
            new WorkerCommands.RenewHost(context.self),
            Reply.of(_ -> committed(sent), _ -> renewing = false));
  }

  private void committed(Sent sent) {
    renewing = false;
    if (times != null) {
      renewed = sent;
      set(new AddressExpiry(sent.wallMillis() + times.validMillis()));
      checkNanos = context.now();
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return checkNanos;
  }

  @Override
  public void problems(Consumer<Problem> report) {
    if (times != null && renewed == null && !isStarting()) {
      report.accept(EXPIRED);
    }
  }
}
