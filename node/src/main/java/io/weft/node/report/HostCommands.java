package io.weft.node.report;

import io.weft.linux.process.Subprocess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;

/** Read-only commands that describe the host's networking. */
final class HostCommands {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int MAX_BYTES = 4 << 20;

  /**
   * The commands, by output file name. Never add {@code ip xfrm state}: it prints the tunnel keys.
   */
  static final Map<String, String> ALL =
      Map.of(
          "kernel", "uname -a",
          "addresses", "ip -details -statistics address",
          "routes", "ip route show table all",
          "rules", "ip rule",
          "neighbours", "ip neighbour",
          "fdb", "bridge fdb",
          "xfrm-policies", "ip xfrm policy",
          "nftables", "nft list ruleset",
          "iptables", "iptables-save -c",
          "journal", "journalctl --unit weft --lines 2000 --no-pager --output short-iso");

  private HostCommands() {}

  /** Runs a command and returns its output and errors, cut off at a size limit. */
  static String run(String command) throws IOException {
    var builder = new ProcessBuilder(command.split(" ", -1)).redirectErrorStream(true);
    String output = Subprocess.run(builder, TIMEOUT, MAX_BYTES).output();
    boolean truncated = output.getBytes(StandardCharsets.UTF_8).length >= MAX_BYTES;
    return "$ " + command + "\n" + output + (truncated ? "\n[truncated]\n" : "");
  }
}
