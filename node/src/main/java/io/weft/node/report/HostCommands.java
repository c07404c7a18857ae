package io.weft.node.report;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Read-only commands that describe the host's networking. */
final class HostCommands {
  private static final int TIMEOUT_SECONDS = 10;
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

  /** Runs a command and returns its output and errors, cut off at a time limit and a size limit. */
  static String run(String command) throws IOException {
    Process process = new ProcessBuilder(command.split(" ", -1)).redirectErrorStream(true).start();
    CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .execute(process::destroyForcibly);
    try (InputStream output = process.getInputStream()) {
      byte[] bytes = output.readNBytes(MAX_BYTES);
      return "$ "
          + command
          + "\n"
          + new String(bytes, StandardCharsets.UTF_8)
          + (bytes.length == MAX_BYTES ? "\n[truncated]\n" : "");
    } finally {
      process.destroyForcibly();
    }
  }
}
