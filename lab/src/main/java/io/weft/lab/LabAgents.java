package io.weft.lab;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.MemberView;
import io.weft.node.lifecycle.AgentProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Starts a lab's agents and waits for them. */
final class LabAgents {
  static final int START_TIMEOUT_SECONDS = 180;

  private static final int STOP_TIMEOUT_MILLIS = 10_000;
  private static final int POLL_MILLIS = 50;
  private static final int MAX_POLL_MILLIS = 500;
  private static final int MAX_LOG_BYTES = 1 << 20;

  /** The prefix of a CLI error. */
  private static final String ERROR_LINE = "weft: ";

  private LabAgents() {}

  /** Starts the agent of a host, detached. */
  static ProcessRef start(LabDirectory folder, LabState.Host host, AgentProgram program)
      throws IOException {
    try (NetworkNamespace namespace = NetworkNamespace.open(Path.of(host.namespace().netns()))) {
      return LabProcesses.startDetached(
          folder,
          namespace,
          folder.clock(host.host()).before(program.agent(folder.config(host.host()))),
          host.socket(),
          folder.log(host.host()));
    }
  }

  /** Waits until a signalled agent has exited. */
  static void awaitGone(ProcessRef agent) {
    for (int waited = 0; waited < STOP_TIMEOUT_MILLIS; waited += POLL_MILLIS) {
      if (agent.condition() == ProcessRef.Condition.GONE) {
        LabClock.forget(agent);
        return;
      }
      LabProcesses.pause(POLL_MILLIS);
    }
    throw new ApiException(ErrorKind.REFUSED, "process " + agent.pid() + " did not exit");
  }

  /** Waits until a host's API responds. */
  static void awaitAnswer(LabDirectory folder, LabState.Host host) {
    await(folder, host, "answers", client -> client.status().state().equals("alive"));
  }

  /** Waits until each of these hosts sees that many members, all of them alive. */
  static void awaitAllAlive(LabDirectory folder, List<LabState.Host> hosts) {
    for (LabState.Host host : hosts) {
      await(
          folder,
          host,
          "sees every host alive",
          client -> {
            List<MemberView> members = client.members().members();
            return members.size() == hosts.size()
                && members.stream().allMatch(member -> member.state().equals("alive"));
          });
    }
  }

  private interface Question {
    boolean holds(ApiClient client);
  }

  private static void await(
      LabDirectory folder, LabState.Host host, String what, Question question) {
    ApiClient client = new ApiClient(Path.of(host.socket()));
    long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(START_TIMEOUT_SECONDS);
    String last = "no response";
    int pauseMillis = POLL_MILLIS;
    while (System.nanoTime() < deadlineNanos) {
      try {
        if (question.holds(client)) {
          return;
        }
        last = "not yet";
      } catch (ApiException e) {
        last = e.line();
      }
      ProcessRef agent = host.agent();
      if (agent != null && agent.condition() == ProcessRef.Condition.GONE) {
        throw new ApiException(
            ErrorKind.REFUSED,
            "the agent of host " + host.host() + " exited: " + lastLine(folder.log(host.host())));
      }
      // Requests take CPU time from the agents that the lab is waiting for.
      LabProcesses.pause(pauseMillis);
      pauseMillis = Math.min(pauseMillis + pauseMillis / 8, MAX_POLL_MILLIS);
    }
    throw new ApiException(
        ErrorKind.REFUSED,
        "host "
            + host.host()
            + ": timed out after "
            + START_TIMEOUT_SECONDS
            + " s waiting until it "
            + what
            + ": "
            + last
            + "; last log line: "
            + lastLine(folder.log(host.host())));
  }

  /** The last non-blank line of a log. */
  static String lastLine(Path log) {
    List<String> lines = lastLines(log, 1);
    if (lines.isEmpty()) {
      return Files.exists(log) ? "empty log" : "no log";
    }
    String line = lines.getLast();
    return line.startsWith(ERROR_LINE) ? line.substring(ERROR_LINE.length()) : line;
  }

  /** The last non-blank lines of a log; empty if it does not exist. */
  static List<String> lastLines(Path log, int count) {
    try {
      byte[] bytes = Files.readAllBytes(log);
      int from = Math.max(0, bytes.length - MAX_LOG_BYTES);
      List<String> lines =
          new String(bytes, from, bytes.length - from, StandardCharsets.UTF_8)
              .lines()
              .filter(line -> !line.isBlank())
              .toList();
      return lines.subList(Math.max(0, lines.size() - count), lines.size());
    } catch (IOException e) {
      return List.of();
    }
  }
}
