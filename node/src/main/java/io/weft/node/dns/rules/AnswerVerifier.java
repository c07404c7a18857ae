package io.weft.node.dns.rules;

import io.weft.collect.BoundedMap;
import io.weft.node.dns.upstream.Failover;
import io.weft.node.dns.upstream.Transport;
import io.weft.node.dns.wire.Answer;
import io.weft.node.dns.wire.Query;
import io.weft.node.dns.wire.Response;
import io.weft.vxlan.desired.DomainPeer;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Decides what an answer of Docker's resolver counts for. That resolver responds inside the
 * container's namespace, where the container can forge the response, so its answer is only a
 * <em>claim</em>. Once a domain rule selects the container, the host repeats each lookup, and only
 * the host's answer becomes a grant.
 */
public final class AnswerVerifier {
  private static final int WAIT_MILLIS = 500;
  private static final int MAX_RECENT = 256;
  private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private record Question(List<String> endpointIds, List<String> chain, int type) {}

  private record Verified(Answer answer, long nanos) {
    boolean covers(Answer claimed, long now) {
      return now - nanos < RECENT_NANOS
          && answer.addresses().containsAll(claimed.addresses())
          && answer.aliases().containsAll(claimed.aliases())
          && answer.glue().equals(claimed.glue());
    }
  }

  private final Transport transport;
  private final DomainGate gate;
  private final SequencedMap<Question, Verified> recent = BoundedMap.inInsertionOrder(MAX_RECENT);

  public AnswerVerifier(Transport transport, DomainGate gate) {
    // A server that the host cannot reach must not use up the quota of the client's own queries.
    this.transport = transport.withOwnQuota();
    this.gate = gate;
  }

  /** Completes with the response for the client: Docker's, or the host's in its place. */
  public CompletableFuture<Response> verify(
      ClientRules rules, List<String> chain, Response fromEngine, Answer claimed, boolean tcp) {
    Query query = fromEngine.query();
    if (!rules.exist() || rules.verifiers().servers().isEmpty()) {
      gate.claim(rules, chain, claimed);
      return CompletableFuture.completedFuture(fromEngine);
    }
    Question question = new Question(rules.endpointIds(), chain, query.typeAndClass());
    Verified known = recent.get(question);
    if (known != null && known.covers(claimed, transport.nanoTime())) {
      return gate.record(rules, chain, known.answer()).thenApply(_ -> fromEngine);
    }
    // Many sites rotate their addresses, so the client must get the answer that was granted.
    // A private address stays, since it may belong to a name that only Docker knows.
    boolean replace =
        rules.verifiers().sameAsEngine()
            && claimed.addresses().stream().allMatch(DomainPeer::isPublic);
    CompletableFuture<Response> result = new CompletableFuture<>();
    Runnable keep =
        () -> {
          gate.claim(rules, chain, claimed);
          result.complete(fromEngine);
        };
    CompletableFuture<Void> patience = transport.after(replace ? WAIT_MILLIS : 0);
    var _ = patience.thenRun(keep);
    Query repeat = query.minimal(transport.nextQueryId());
    var _ =
        Failover.query(transport, rules.verifiers().servers(), repeat, tcp)
            .thenAccept(outcome -> {
              boolean waiting = patience.cancel(false);
              Response response = outcome.orFailure(repeat).restore(query, tcp);
              Answer answer = response == null ? null : response.answer();
              if (answer != null && !answer.isEmpty()) {
                remember(question, answer);
                var recorded = gate.record(rules, chain, answer);
                if (waiting && replace) {
                  var _ = recorded.thenRun(() -> result.complete(response));
                  return;
                }
              }
              if (waiting) {
                keep.run();
              }
            });
    return result;
  }

  private void remember(Question question, Answer answer) {
    recent.putLast(question, new Verified(answer, transport.nanoTime()));
  }
}
