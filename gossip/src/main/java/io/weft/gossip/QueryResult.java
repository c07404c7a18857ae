package io.weft.gossip;

import io.weft.security.identity.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a query.
 *
 * @param ltime the query's Lamport time
 * @param responses acknowledgements and responses, in order of arrival
 * @param missing targeted members that did not reply in time, sorted by ID
 * @param leftOut number of responses dropped because of the total size limit
 */
public record QueryResult(long ltime, List<Response> responses, List<Member> missing, int leftOut) {
  public QueryResult {
    responses = List.copyOf(responses);
    missing = List.copyOf(missing);
  }

  /**
   * One member's reply.
   *
   * @param answer the response payload; null if the member only acknowledged the query
   * @param millis time from sending the query to receiving this reply
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Response(NodeId id, String name, byte @Nullable [] answer, long millis) {}

  /** Returns the number of replies with a payload. */
  public long answers() {
    return responses.stream().filter(r -> r.answer() != null).count();
  }
}
