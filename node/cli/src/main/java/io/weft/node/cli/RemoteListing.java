package io.weft.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weft.node.api.HttpExchange;
import io.weft.node.cli.common.SocketOption;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/**
 * Has the agent run a listing's command line, since picocli and Jackson are already warm there. The
 * request is the arguments, and the response is stdout and stderr, all separated by NUL.
 */
public final class RemoteListing {
  public static final String PATH = "/listing";
  public static final Pattern COMMANDS =
      Pattern.compile(
          "(status|members|peers|voters|tunnels|networks|endpoints|leases|keys|services|policies"
              + "|routes|identities|tokens)( ls| inspect)?"
              + "|(node|network|service|policy|route|dns|identity|token) (ls|list|inspect)");

  /** Longer than the agent waits for a quorum. */
  private static final int TIMEOUT_MILLIS = 10_000;

  private RemoteListing() {}

  /** Prints the listing. Returns false if this process must run the command, as for any error. */
  public static boolean run(PrintWriter out, PrintWriter err, String... args) {
    if (!COMMANDS.matcher(String.join(" ", GlobalFlags.fromFirstCommand(args))).lookingAt()) {
      return false;
    }
    byte[] request = String.join("\0", args).getBytes(UTF_8);
    try (var exchange = HttpExchange.openUnchunked(socket(args), "GET", PATH, request)) {
      if (exchange.readHead(TIMEOUT_MILLIS) != 200) {
        return false;
      }
      String[] streams = new String(exchange.readBody(TIMEOUT_MILLIS), UTF_8).split("\0", 2);
      out.append(streams[0]).flush();
      err.append(streams[1]).flush();
      return true;
    } catch (IOException | InvalidPathException _) {
      return false;
    }
  }

  private static Path socket(String... args) {
    String socket = System.getenv().getOrDefault("WEFT_SOCKET", SocketOption.DEFAULT);
    for (int i = 0; i < args.length; i++) {
      if (args[i].startsWith("--socket=")) {
        socket = args[i].substring("--socket=".length());
      } else if (i > 0 && args[i - 1].equals("--socket")) {
        socket = args[i];
      }
    }
    return Path.of(socket);
  }
}
