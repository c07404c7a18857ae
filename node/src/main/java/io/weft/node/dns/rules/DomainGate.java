package io.weft.node.dns.rules;

import io.weft.node.dns.upstream.Transport;
import io.weft.node.dns.wire.Answer;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * Decides which names one namespace may resolve, and passes their answers to the filter. A
 * <em>chain</em> is the name that the client asked for, followed by the CNAME targets that the
 * resolver has reached from it.
 */
public final class DomainGate {
  private static final int FILTER_TIMEOUT_MILLIS = 10_000;

  private final Transport transport;
  private final Permits permits;
  private final Origins origins = new Origins();
  private final Origins claimedOrigins = new Origins();
  private int waiting;

  public DomainGate(Transport transport, Permits permits) {
    this.transport = transport;
    this.permits = permits;
  }

  /** Whether the name needs a rule. The filter can have rules that the registry replica lacks. */
  public boolean restricts(ClientRules rules, String name) {
    return rules.restrict() || permits.refuses(rules.endpointIds(), name);
  }

  /** The names whose enforced rules apply to a chain; empty if it must not be resolved. */
  public List<String> allowedNames(ClientRules rules, List<String> chain) {
    List<String> allowed = chain.stream().filter(rules.enforced()::allows).toList();
    String origin = origins.of(chain.getFirst());
    if (allowed.isEmpty() && rules.enforced().allows(origin)) {
      allowed = List.of(origin);
    }
    if (!allowed.isEmpty() && chain.size() > 1) {
      origins.add(allowed.getFirst(), List.of(chain.getLast()));
    }
    return allowed;
  }

  /** Opens a trusted answer's addresses under its allowed names, and completes with the success. */
  public CompletableFuture<Boolean> open(ClientRules rules, List<String> names, Answer answer) {
    if (waiting == Transport.MAX_WAITING) {
      return CompletableFuture.completedFuture(false);
    }
    Answer allowed = answer.withGlue(rules.enforced()::allows);
    waiting++;
    return await(forEachName(rules, origins, names, allowed, permits))
        .whenComplete((_, _) -> waiting--);
  }

  /**
   * Keeps a trusted answer as dormant grants. It waits for the filter only if a rule has arrived
   * during the lookup.
   */
  public CompletableFuture<Boolean> record(ClientRules rules, List<String> chain, Answer answer) {
    return await(forEachName(rules, origins, origins.names(chain), answer, permits::observe));
  }

  /** Keeps an answer that the client could have forged. No rule opens it. */
  void claim(ClientRules rules, List<String> chain, Answer answer) {
    var _ = forEachName(rules, claimedOrigins, claimedOrigins.names(chain), answer, permits::claim);
  }

  private static CompletableFuture<Void> forEachName(
      ClientRules rules, Origins origins, List<String> names, Answer answer, Permits call) {
    List<CompletableFuture<Void>> pending = new ArrayList<>();
    BiConsumer<String, List<InetAddress>> pass =
        (name, addresses) -> {
          if (!addresses.isEmpty()) {
            pending.add(call.permit(rules.endpointIds(), name, addresses, answer.ttlSeconds()));
          }
        };
    names.forEach(name -> pass.accept(name, answer.addresses()));
    answer.glue().forEach(pass);
    if (!names.isEmpty()) {
      origins.add(names.getFirst(), answer.aliases());
    }
    return CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new));
  }

  private CompletableFuture<Boolean> await(CompletableFuture<Void> filter) {
    if (filter.isDone()) {
      return CompletableFuture.completedFuture(!filter.isCompletedExceptionally());
    }
    CompletableFuture<Boolean> result = new CompletableFuture<>();
    CompletableFuture<Void> timer = transport.after(FILTER_TIMEOUT_MILLIS);
    var _ = timer.thenRun(() -> result.complete(false));
    var _ =
        filter.whenCompleteAsync(
            (_, failure) -> {
              timer.cancel(false);
              result.complete(failure == null);
            },
            transport);
    return result;
  }
}
