package io.weft.node.commands;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weft.node.agent.AgentExtension;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.RemoteListing;
import io.weft.node.cli.WeftMain;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/** The agent's end of {@link RemoteListing}. */
public final class ListingRoute implements AgentExtension {
  @Override
  public AutoCloseable start(Agent agent) {
    var inAgent = ScopedValue.where(ApiClient.IN_AGENT, agent.router()::get);
    agent.router().addRaw("GET " + RemoteListing.PATH, body -> inAgent.call(() -> run(body)));
    return () -> {};
  }

  private static byte[] run(byte[] request) {
    var out = new StringWriter();
    var err = new StringWriter();
    List<Object> all = WeftMain.commands(List.of(new LocalCommands()));
    String[] args = new String(request, UTF_8).split("\0", -1);
    if (WeftMain.run(all, ListingRoute::execute, new PrintWriter(out), new PrintWriter(err), args)
        != 0) {
      throw new ApiException(ErrorKind.USAGE, "not a successful listing; run it in the client");
    }
    return (out + "\0" + err).getBytes(UTF_8);
  }

  private static int execute(ParseResult parsed) {
    CommandLine command = parsed.asCommandLineList().getLast();
    String name = command.getCommandSpec().qualifiedName().replaceFirst("^weft ", "");
    boolean lists =
        RemoteListing.COMMANDS.matcher(name).matches()
            && Stream.of("--watch", "--help", "--version")
                .noneMatch(command.getParseResult()::hasMatchedOption);
    return lists ? new CommandLine.RunLast().execute(parsed) : ErrorKind.USAGE.exitCode();
  }
}
