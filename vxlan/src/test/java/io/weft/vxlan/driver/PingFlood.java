package io.weft.vxlan.driver;

import io.weft.vxlan.netns.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

/**
 * A real {@code ping -f} from one endpoint to another, while something happens to the hosts. The
 * endpoint's kernel counts, as ping itself takes for lost what is on its way when it is ended.
 */
final class PingFlood implements AutoCloseable {
  private static final int SOME = 10;

  private final NetworkNamespace endpoint;
  private final Process ping;

  private PingFlood(TwoHosts.Host from, TwoHosts.Host to, String pace) {
    endpoint = from.endpoint;
    String pattern = HexFormat.of().formatHex(UserDriverTest.content(14));
    String command =
        "ping -fqn%s -p %s %s".formatted(pace, pattern, to.inner(false).getHostAddress());
    ProcessBuilder builder =
        new ProcessBuilder(command.split(" ", -1))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    ping = endpoint.call(builder::start);
  }

  /** From the first host's endpoint, as fast as answers come. */
  static PingFlood full(TwoHosts hosts) {
    return new PingFlood(hosts.one, hosts.two, "");
  }

  /** So few that a {@link RawLink} misses none. */
  static PingFlood paced(TwoHosts.Host from, TwoHosts.Host to) {
    return new PingFlood(from, to, " -i 0.02");
  }

  /** Waits until some more have been sent. */
  void awaitRequests() throws Exception {
    long before = counted("OutEchos");
    UserDriverTest.await(() -> counted("OutEchos") >= before + SOME);
  }

  /** Waits until some more have been answered. */
  void awaitAnswers() throws Exception {
    long before = counted("InEchoReps");
    UserDriverTest.await(() -> counted("InEchoReps") >= before + SOME);
  }

  /** Waits until there are answers for all that were sent so far, and for some more. */
  void drain() throws Exception {
    long sent = counted("OutEchos");
    UserDriverTest.await(() -> counted("InEchoReps") >= sent + SOME);
  }

  /** Ends it. */
  void assertNoneLost() throws Exception {
    drain();
    ping.destroyForcibly().waitFor();
    long sent = counted("OutEchos");
    try {
      UserDriverTest.await(() -> counted("InEchoReps") == sent);
    } finally {
      System.out.printf("ping -f: %d sent, %d answered%n", sent, counted("InEchoReps"));
    }
  }

  private long counted(String name) {
    List<List<String>> icmp =
        statistics().stream()
            .filter(line -> line.startsWith("Icmp:"))
            .map(line -> List.of(line.split(" ", -1)))
            .toList();
    return Long.parseLong(icmp.get(1).get(icmp.get(0).indexOf(name)));
  }

  /** By ping's own process while there is one: a thread for each look would crowd it out. */
  private List<String> statistics() {
    try {
      return Files.readAllLines(Path.of("/proc/" + ping.pid() + "/net/snmp"));
    } catch (IOException ended) {
      return endpoint.call(() -> Files.readAllLines(Path.of("/proc/thread-self/net/snmp")));
    }
  }

  @Override
  public void close() {
    ping.destroyForcibly();
  }
}
