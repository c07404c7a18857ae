package io.weft.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;

/** Checks bandwidth limits with iperf3. A slow machine only loosens the bound. */
public final class Iperf {
  private static final Pattern RECEIVED =
      Pattern.compile("\"sum_received\":[^}]*?\"bytes\":\\s*(\\d+)");
  private static final AtomicInteger PORTS = new AtomicInteger(5201);

  /** Runs a script, and returns its output. */
  public interface Shell {
    String run(String script) throws Exception;
  }

  private Iperf() {}

  /** Starts a server for one transfer, and returns the client's arguments. */
  public static String serve(Shell shell, String prefix, String address) throws Exception {
    int port = PORTS.getAndIncrement();
    shell.run(
        """
        %1$s timeout 120 iperf3 -s1 -p %2$d >/dev/null 2>&1 &
        %1$s timeout 60 sh -c 'until ss -Hltn sport %2$d | grep -q .; do sleep 0.05; done'
        """
            .formatted(prefix, port));
    return "-c " + address + " -p " + port;
  }

  /** Runs transfers in parallel. They must make progress, and together stay within the rate. */
  public static void assertLimited(
      long bitsPerSecond, Shell shell, String prefix, String... transfers) throws Exception {
    StringBuilder script = new StringBuilder();
    for (String arguments : transfers) {
      // grep writes each result at once, so the results cannot interleave.
      script.append(
          "%s timeout 100 iperf3 -Jt1 -l8K %s | grep -EA5 'sum_received|error' & "
              .formatted(prefix, arguments));
    }
    long start = System.nanoTime();
    String output = shell.run(script + "wait");
    double seconds = (System.nanoTime() - start) / 1e9;
    List<Long> bytes =
        RECEIVED.matcher(output).results().map(found -> Long.valueOf(found.group(1))).toList();
    assertThat(bytes).as(output).hasSameSizeAs(transfers);
    assertThat(bytes.stream().mapToLong(Long::longValue).sum() * Byte.SIZE / seconds)
        .as(output)
        .isPositive()
        .isLessThan(1.1 * bitsPerSecond);
  }
}
