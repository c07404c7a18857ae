package io.weft.lab;

import io.weft.gossip.PeerAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.process.Subprocess;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.LeaveRequest;
import io.weft.node.api.view.TokenRequest;
import io.weft.node.lifecycle.AgentProgram;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Enrolls a lab's hosts through the public CLI. */
record LabSetup(LabDirectory folder, AgentProgram program) {
  private static final long TOKEN_TTL_MILLIS = TimeUnit.MINUTES.toMillis(30);

  /** Initializes the cluster. */
  void found(LabState.Host host) throws IOException {
    run(host, program.init(folder.config(host.host())));
  }

  /** Creates a join token on this host's agent. */
  String token(LabState.Host member, int uses) {
    return new ApiClient(Path.of(member.socket()))
        .createToken(new TokenRequest(TOKEN_TTL_MILLIS, uses, null, null))
        .token();
  }

  /** Joins through an existing member. */
  void join(LabState.Host host, LabState.Host member, String token) throws IOException {
    String seed =
        new PeerAddress(InetAddress.ofLiteral(member.address()), AgentConfigFile.GOSSIP_PORT)
            .toString();
    run(host, program.join(folder.config(host.host()), seed, token));
  }

  /** Leaves if necessary, joins with an empty disk, and starts the agent. */
  LabState.Host rejoin(LabState state, int number) throws IOException {
    LabState.Host host = state.host(number);
    LabState.Host member = otherMember(state, number);
    String token = token(member, 1);
    ProcessRef agent = host.agent();
    if (agent != null && agent.condition() != ProcessRef.Condition.GONE) {
      new ApiClient(Path.of(host.socket())).leave(new LeaveRequest(true));
      LabAgents.awaitGone(agent);
    }
    join(host, member, token);
    return host.withAgent(LabAgents.start(folder, host, program));
  }

  private static LabState.Host otherMember(LabState state, int number) {
    return state.hosts().stream()
        .filter(host -> host.host() != number && state.nat(host.host()).isEmpty())
        .filter(host ->
            host.agent() != null && host.agent().condition() == ProcessRef.Condition.RUNNING)
        .findFirst()
        .orElseThrow(() ->
            new ApiException(
                ErrorKind.NOT_FOUND_OR_FALSE,
                "no other agent is running"
                    + (state.nats().isEmpty() ? "" : " outside a NAT")
                    + ", so host "
                    + number
                    + " would be unable to rejoin"));
  }

  /** Runs a command to completion in a host's namespace. */
  private void run(LabState.Host host, List<String> command) throws IOException {
    Path output = folder.host(host.host()).resolve("setup.log");
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put(LabProcesses.VARIABLE, folder.path().toString());
    builder.redirectErrorStream(true).redirectOutput(output.toFile());
    try (NetworkNamespace namespace = NetworkNamespace.open(Path.of(host.namespace().netns()))) {
      Duration timeout = Duration.ofSeconds(LabAgents.START_TIMEOUT_SECONDS);
      int code = LabProcesses.callIn(namespace, () -> Subprocess.run(builder, timeout)).exitCode();
      if (code != 0) {
        throw failed(host, "exited with code " + code, output);
      }
    } catch (InterruptedIOException _) {
      // The exception quotes the command line, which may have a join token.
      throw failed(host, "did not finish within " + LabAgents.START_TIMEOUT_SECONDS + " s", output);
    }
  }

  private static ApiException failed(LabState.Host host, String what, Path output) {
    return new ApiException(
        ErrorKind.REFUSED,
        "setting up host " + host.host() + " " + what + ": " + LabAgents.lastLine(output));
  }
}
