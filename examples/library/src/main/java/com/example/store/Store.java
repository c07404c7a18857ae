package com.example.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.weft.gossip.embed.Membership;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * A replicated key-value store without a leader (the ABD algorithm). Every operation reads from a
 * majority and then writes to a majority. Any two majorities share a replica, so the store is
 * linearizable as long as no replica forgets a write that it acknowledged.
 */
public final class Store {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Membership membership;
  private final int majority;

  /** Serves a replica in a cluster with a fixed number of members. */
  public Store(Membership membership, Replica replica, int clusterSize) {
    this.membership = membership;
    this.majority = clusterSize / 2 + 1;
    membership.handle(
        "read",
        request -> completedFuture(replica.read(new String(request.payload(), UTF_8)).encode()));
    membership.handle(
        "write",
        request -> completedFuture(replica.write(Entry.decode(request.payload())).encode()));
  }

  /** Returns the key's value, or "" if it has none. */
  public CompletableFuture<String> get(String key) {
    // The value may be on a minority only. Writing it back keeps later reads from missing it.
    return read(key).thenCompose(this::write);
  }

  /** Sets and returns the key's value. A failed call may still take effect. */
  public CompletableFuture<String> put(String key, String value) {
    return read(key).thenCompose(newest -> write(new Entry(key, newest.version() + 1, value)));
  }

  private CompletableFuture<Entry> read(String key) {
    return requestMajority("read", key.getBytes(UTF_8));
  }

  private CompletableFuture<String> write(Entry entry) {
    return requestMajority("write", entry.encode()).thenApply(newest -> entry.value());
  }

  /** Sends a request to all members, and returns the newest entry of the first majority. */
  private CompletableFuture<Entry> requestMajority(String name, byte[] payload) {
    CompletableFuture<Entry> newest = new CompletableFuture<>();
    List<Entry> responses = new CopyOnWriteArrayList<>();
    Consumer<byte[]> collect =
        response -> {
          responses.add(Entry.decode(response));
          if (responses.size() >= majority) {
            newest.complete(Collections.max(responses, Entry.ORDER));
          }
        };
    CompletableFuture<?>[] requests =
        membership.members().stream()
            .map(member ->
                membership.request(member.id(), name, payload, TIMEOUT).thenAccept(collect))
            .toArray(CompletableFuture<?>[]::new);
    var unused =
        CompletableFuture.allOf(requests)
            .whenComplete((done, error) ->
                newest.completeExceptionally(new IOException("no majority responded", error)));
    return newest;
  }
}
