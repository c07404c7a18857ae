package io.weft.raft.scenario;

import io.atomix.protocols.raft.protocol.CommandRequest;
import io.atomix.protocols.raft.protocol.CommandResponse;
import io.atomix.protocols.raft.protocol.RaftResponse;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** How often does a leader bring its log to disk for commands that came together? */
public final class ManyCommandsAtOnce implements Callable<String> {
  private static final int COMMANDS = 20;

  @Override
  public String call() throws Exception {
    return "alone: " + syncs() + ", with followers: " + syncs("b", "c");
  }

  private static int syncs(String... others) throws Exception {
    try (Member a = new Member(others.length == 0 ? new String[] {"a"} : others)) {
      a.becomeLeader();
      long session = a.openSession();
      int before = a.disk.syncs();
      List<CompletableFuture<?>> answers =
          IntStream.rangeClosed(1, COMMANDS)
              .<CompletableFuture<?>>mapToObj(number ->
                  a.begin(
                      "Command",
                      CommandRequest.builder()
                          .withSession(session)
                          .withSequence(number)
                          .withOperation(TestCodec.set("value " + number))
                          .build()))
              .toList();
      a.runtime.runUntil(() -> answers.stream().allMatch(CompletableFuture::isDone), 2_000);
      for (CompletableFuture<?> answer : answers) {
        if (!(answer.getNow(null) instanceof CommandResponse response)
            || response.status() != RaftResponse.Status.OK) {
          throw new IllegalStateException("not committed: " + answer);
        }
      }
      return a.disk.syncs() - before;
    }
  }
}
