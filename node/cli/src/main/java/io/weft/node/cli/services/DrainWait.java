package io.weft.node.cli.services;

import io.weft.node.api.view.ClientView;
import io.weft.node.cli.common.DurationConverter;
import io.weft.node.table.Table;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** How a command waits for a drain, and shows the clients that hold it up. */
final class DrainWait {
  private static final Duration POLL = Duration.ofMillis(100);

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = DurationConverter.OrSeconds.class,
      description = "Exit 1 if clients are active after this time; 0 does not wait (default: 60s).")
  Duration timeout = Duration.ofMinutes(1);

  /** Replaces the value with the next one while it is pending, up to the timeout. */
  static <T> T poll(T first, UnaryOperator<T> next, Predicate<T> pending, Duration timeout) {
    long start = System.nanoTime();
    T value = first;
    while (pending.test(value)
        && Duration.ofNanos(System.nanoTime() - start).compareTo(timeout) < 0) {
      LockSupport.parkNanos(POLL.toNanos());
      value = next.apply(value);
    }
    return value;
  }

  static String unfinished(String name, List<ClientView> clients) {
    String active =
        clients.stream()
            .filter(client -> client.active() > 0)
            .map(client -> Objects.requireNonNullElse(client.name(), client.ip()))
            .collect(Collectors.joining(", "));
    return active.isEmpty()
        ? "%s is still draining; run the command again, or see 'weft status' on its host"
            .formatted(name)
        : "%s is still used by %s; run the command again, or see 'weft help guides/deploy'"
            .formatted(name, active);
  }

  /** A table of an endpoint's clients, after an empty line; empty if there are none. */
  static String table(String name, List<ClientView> clients, UnaryOperator<String> hostName) {
    Table table = new Table("CLIENT", "IP", "HOST", "ACTIVE", "IDLE", "CONNECTED TO");
    for (ClientView c : clients) {
      String host = c.host() == null ? null : hostName.apply(c.host());
      table.row(c.name(), c.ip(), host, c.active(), c.idle(), name);
    }
    return clients.isEmpty() ? "" : "\n" + table.format();
  }
}
