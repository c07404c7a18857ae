package io.weft.node.lifecycle;

import io.weft.node.agent.AgentLauncher;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Runs the agent in this process, for containers and other init systems. */
public final class Foreground implements Supervisor {
  private final AgentLauncher launcher;
  private final CompletableFuture<Integer> exit = new CompletableFuture<>();
  private boolean started;

  /** Creates a supervisor without starting the agent. */
  public Foreground(AgentLauncher launcher) {
    this.launcher = launcher;
  }

  @Override
  public void start(HostConfig config) {
    started = true;
    Thread.ofPlatform()
        .name("weft-agent")
        .start(() -> {
          try {
            exit.complete(launcher.run(config.file(), config.agentFlags()));
          } catch (Throwable e) {
            exit.completeExceptionally(e);
          }
        });
  }

  @Override
  public Optional<String> failure() {
    return exit.isDone() ? Optional.of("exit code " + awaitExit()) : Optional.empty();
  }

  @Override
  public String log() {
    return "this command's output";
  }

  /** Whether the agent has been started and has not exited. */
  public boolean isRunning() {
    return started && !exit.isDone();
  }

  /** Returns the agent's exit code, or throws its error. */
  public int awaitExit() {
    try {
      return exit.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }
}
