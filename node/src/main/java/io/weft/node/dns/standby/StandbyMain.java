package io.weft.node.dns.standby;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.netns.NamespaceClaim;
import io.weft.node.dns.DnsService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;

/** The process that serves an agent's last {@link Snapshot} until the next agent takes over. */
public final class StandbyMain {
  private static final Duration POLL = Duration.ofMillis(200);

  /**
   * An agent that runs for this many polls, and one more for each client, without taking over has
   * another socket.
   */
  private static final int OTHER_AGENT_POLLS = 150;

  private StandbyMain() {}

  /** Takes the agent's API socket, its token, and the descriptors that the {@link Watcher} held. */
  public static void main(String[] arguments) {
    int status = 1;
    try {
      serve(new SnapshotFile(Path.of(arguments[0])), arguments);
      status = 0;
    } catch (IOException | InterruptedException | RuntimeException e) {
      System.err.println("weft: the standby resolver failed: " + e);
    } finally {
      Runtime.getRuntime().halt(status); // the kernel removes the tables
    }
  }

  private static void serve(SnapshotFile file, String[] arguments)
      throws IOException, InterruptedException {
    Optional<String> token = Optional.of(arguments[1]);
    if (!file.token().equals(token)) {
      return;
    }
    Snapshot snapshot = file.read();
    DnsService service = DnsService.standby(snapshot.state(), snapshot.sandboxes());
    try {
      Files.write(file.readyMark(), new byte[0]);
    } catch (IOException e) {
      System.err.println("weft: a stopping agent will wait in vain: " + e);
    }
    // Each close can wait for an RCU grace period.
    Thread.ofPlatform()
        .start(() ->
            Arrays.stream(arguments).skip(2).map(Integer::valueOf).forEach(Descriptors::close));
    int polls = 0;
    int running = 0;
    while (file.token().equals(token)) {
      Thread.sleep(POLL);
      running = NamespaceClaim.isHeld(NamespaceClaim.AGENT) ? running + 1 : 0;
      polls++;
      if (running == OTHER_AGENT_POLLS + snapshot.state().clients().size()) {
        // If an agent has run throughout, its restart was abandoned, and it still needs the file.
        if (running < polls) {
          file.delete();
        }
        break;
      }
    }
    service.drain();
    service.awaitQueries();
  }
}
