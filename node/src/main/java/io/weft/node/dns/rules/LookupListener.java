package io.weft.node.dns.rules;

import io.netty.handler.codec.dns.DnsResponseCode;
import io.weft.node.dns.wire.Answer;
import io.weft.node.dns.wire.Response;
import java.net.InetAddress;
import java.util.List;

/** Observes the lookups of outside names, with or without a policy. */
@FunctionalInterface
public interface LookupListener {
  /**
   * Called before the client gets a refusal, or a successful response of any type. It runs on the
   * DNS event loop or the flow reader, so it must not block.
   *
   * @param endpointIds the endpoints in the client's namespace
   * @param name printable and lower-case, without a trailing dot; the start of any CNAME chain
   * @param addresses empty if the policy refused the name, or the response has none
   */
  void onLookup(
      List<String> endpointIds,
      String name,
      List<InetAddress> addresses,
      int ttlSeconds,
      boolean refused);

  /** Reports a response through the other methods. */
  default void onResponse(List<String> endpointIds, String name, Response response) {
    Answer answer = response.answer();
    if (answer != null) {
      answer
          .glue()
          .forEach((server, ips) -> onAddresses(endpointIds, server, ips, answer.ttlSeconds()));
    }
    if (answer != null && !answer.addresses().isEmpty()) {
      onLookup(endpointIds, name, answer.addresses(), answer.ttlSeconds(), false);
    } else if (response.is(DnsResponseCode.NOERROR)) {
      onLookup(endpointIds, name, List.of(), 0, false);
    } else {
      onUnresolved(endpointIds, name);
    }
  }

  /** Called instead of {@link #onLookup} if the name does not exist or its servers failed. */
  default void onUnresolved(List<String> endpointIds, String name) {}

  /**
   * Reports addresses that a client has without having looked their name up, such as those of an
   * added host. Any thread may call it.
   */
  default void onAddresses(
      List<String> endpointIds, String name, List<InetAddress> addresses, int ttlSeconds) {}
}
