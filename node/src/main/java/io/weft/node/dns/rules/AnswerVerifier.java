package io.weft.node.dns.rules;

import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.Future;
import io.weft.node.dns.pipeline.Request;
import io.weft.node.dns.pipeline.Responder;
import io.weft.node.dns.socket.DnsLoop;
import io.weft.node.dns.socket.Forwarder;
import io.weft.node.dns.upstream.Upstream;
import io.weft.node.dns.wire.Answer;
import io.weft.node.dns.wire.Query;
import io.weft.vxlan.desired.DomainPeer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Repeats a lookup from the host. Docker's resolver responds inside the container's namespace,
 * where the container can forge the response, so only the host's answer may become a grant. Runs on
 * the event loop.
 */
public final class AnswerVerifier {
  private static final int WAIT_MILLIS = 500;
  private static final int MAX_RECENT = 256;
  private static final long RECENT_NANOS = TimeUnit.MINUTES.toNanos(1);

  /**
   * The servers to query from the host.
   *
   * @param sameAsEngine whether Docker uses exactly these, so that their answer can replace
   *     Docker's
   */
  public record Servers(List<Upstream> upstreams, boolean sameAsEngine) {
    public static final Servers NONE = new Servers(List.of(), false);
  }

  private record Question(List<String> endpointIds, List<String> names, int type) {}

  private record Verified(Answer answer, long nanos) {
    boolean covers(Answer claimed) {
      return System.nanoTime() - nanos < RECENT_NANOS
          && answer.addresses().containsAll(claimed.addresses())
          && answer.aliases().containsAll(claimed.aliases())
          && answer.glue().equals(claimed.glue());
    }
  }

  private final DnsLoop loop;
  private final Forwarder forwarder;
  private final LinkedHashMap<Question, Verified> recent = new LinkedHashMap<>();

  public AnswerVerifier(DnsLoop loop, Forwarder forwarder) {
    this.loop = loop;
    // A server that the host cannot reach must not use up the quota of the client's own queries.
    this.forwarder = forwarder.withOwnQuota();
  }

  /**
   * Passes the host's answer to {@code grant}, and exactly one response to {@code reply}, with the
   * grant that it must wait for. {@code names} are the names that the answer is granted under.
   */
  void verify(
      Request request,
      Responder.Scope scope,
      List<String> names,
      ByteBuf fromEngine,
      Function<Answer, CompletableFuture<Void>> grant,
      BiConsumer<ByteBuf, CompletableFuture<Void>> reply) {
    Query query = request.query();
    Question question = new Question(scope.endpointIds(), names, query.typeAndClass());
    Answer claimed = Answer.parse(query, fromEngine);
    Runnable keep = () -> reply.accept(fromEngine, CompletableFuture.completedFuture(null));
    if (claimed == null || !isOutside(scope, query, claimed)) {
      keep.run();
      return;
    }
    Verified known = recent.get(question);
    if (known != null && known.covers(claimed)) {
      reply.accept(fromEngine, grant.apply(known.answer()));
      return;
    }
    // Many sites rotate their addresses, so the client must get the answer that was granted.
    // A private address stays, since it may belong to a name that only Docker knows.
    boolean replace =
        scope.verifiers().sameAsEngine()
            && claimed.addresses().stream().allMatch(DomainPeer::isPublic);
    Future<?> timeout =
        loop.eventLoop().schedule(keep, replace ? WAIT_MILLIS : 0, TimeUnit.MILLISECONDS);
    forwarder.forward(
        query.minimal(loop.nextQueryId()),
        request.tcp(),
        scope.verifiers().upstreams(),
        response -> {
          Answer answer = Answer.parse(query, response);
          boolean waiting = timeout.cancel(false);
          if (answer != null && !isEmpty(answer)) {
            remember(question, answer);
            CompletableFuture<Void> granted = grant.apply(answer);
            if (waiting && replace) {
              fromEngine.release();
              reply.accept(query.restore(response), granted);
              return;
            }
          }
          response.release();
          if (waiting) {
            keep.run();
          }
        });
  }

  private void remember(Question question, Answer answer) {
    recent.putLast(question, new Verified(answer, System.nanoTime()));
    if (recent.size() > MAX_RECENT) {
      recent.pollFirstEntry();
    }
  }

  /**
   * Whether the answer is for an outside name. This keeps the names of containers from being sent
   * upstream.
   */
  private static boolean isOutside(Responder.Scope scope, Query query, Answer answer) {
    return !isEmpty(answer)
        && query.hostName().contains(".")
        && answer.addresses().stream().noneMatch(scope.zone()::contains);
  }

  private static boolean isEmpty(Answer answer) {
    return answer.addresses().isEmpty() && answer.aliases().isEmpty() && answer.glue().isEmpty();
  }
}
