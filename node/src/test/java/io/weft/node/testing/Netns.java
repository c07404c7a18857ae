package io.weft.node.testing;

import io.weft.vxlan.netns.NetworkNamespace;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Assumptions;

/** What tests in network namespaces share. */
public final class Netns {
  private Netns() {}

  /** Skips with the reason, or fails where namespaces are required. */
  public static RuntimeException skipOrFail(RuntimeException reason) {
    String required = System.getenv("WEFT_REQUIRE");
    if (required != null && List.of(required.split(",", -1)).contains("netns")) {
      Assertions.fail("WEFT_REQUIRE names netns", reason);
    }
    Assumptions.abort(String.valueOf(reason.getMessage()));
    return reason;
  }

  /** Runs a shell script that must succeed in a namespace, and returns its stripped output. */
  public static String sh(NetworkNamespace namespace, String script) {
    return namespace.call(
        () -> {
          Process process =
              new ProcessBuilder("sh", "-ec", script).redirectErrorStream(true).start();
          String output =
              new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
          Assertions.assertEquals(0, process.waitFor(), script + ": " + output);
          return output.strip();
        });
  }

  /** How many echo requests have arrived (Icmp InEchos in /proc/net/snmp of that namespace). */
  public static long receivedEchoes(NetworkNamespace namespace) {
    return icmpCounter(namespace, "InEchos");
  }

  public static long sentEchoes(NetworkNamespace namespace) {
    return icmpCounter(namespace, "OutEchos");
  }

  private static long icmpCounter(NetworkNamespace namespace, String name) {
    return namespace.call(
        () -> {
          List<String> icmp =
              Files.readAllLines(Path.of("/proc/thread-self/net/snmp")).stream()
                  .filter(line -> line.startsWith("Icmp:"))
                  .toList();
          List<String> names = List.of(icmp.get(0).split(" ", -1));
          return Long.parseLong(icmp.get(1).split(" ", -1)[names.indexOf(name)]);
        });
  }
}
