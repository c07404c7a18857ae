package io.weft.node.lifecycle;

import io.weft.linux.process.ProcessArguments;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.StatusView;
import io.weft.node.datadir.DirectoryLock;
import io.weft.node.dns.standby.StandbyKeeper;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Replaces the running agent, while the standby resolver serves DNS. */
public final class HostRestart {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

  private final HostConfig config;
  private final Consumer<String> notes;
  private final ApiClient agent;

  private HostRestart(HostConfig config, Consumer<String> notes) {
    this.config = config;
    this.notes = notes;
    agent = new ApiClient(config.settings().socket()).local();
  }

  /**
   * Returns once the new agent runs, with its status unless it is too busy to give one.
   *
   * @param background starts an agent that systemd does not manage
   */
  public static Optional<StatusView> run(
      HostConfig given, Supervisor background, LevelHold hold, Consumer<String> notes)
      throws IOException, InterruptedException {
    HostDown.requireAccess(given);
    Optional<ProcessHandle> holder = DirectoryLock.holder(given.files().directory());
    long unit = Systemd.managesThisHost() ? Systemd.mainPid() : 0;
    // Plain "weft restart" means this host's agent, whatever its configuration.
    boolean plain = given.settings().dataDir().equals(Systemd.DATA_DIR);
    if (unit != 0 && holder.map(process -> process.pid() == unit).orElse(plain)) {
      return new HostRestart(configOf(unit, given), notes).restart(new Systemd(notes), hold);
    } else if (holder.isEmpty()) {
      throw new ApiException(ErrorKind.UNREACHABLE, "no agent is running: start it with 'weft up'");
    } else if (!argumentsOf(holder.get().pid()).equals(given.agentArguments())) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "the agent runs with other flags: pass the --config of 'weft up', or restart it the way it was started");
    } else {
      return new HostRestart(given, notes).restart(background, hold);
    }
  }

  private static List<String> argumentsOf(long pid) throws IOException {
    return ProcessArguments.of(Path.of("/proc/" + pid)).stream()
        .dropWhile(word -> !word.equals("agent"))
        .toList();
  }

  /** The inverse of {@link HostConfig#agentArguments}. */
  private static HostConfig configOf(long pid, HostConfig given) throws IOException {
    Path file = given.file();
    SortedMap<String, String> flags = new TreeMap<>(given.flags());
    for (String argument : argumentsOf(pid)) {
      if (argument.startsWith("--config=")) {
        file = Path.of(argument.split("=", 2)[1]);
      } else if (argument.startsWith("--set=dataDir=")) {
        flags.put("dataDir", argument.split("=", 3)[2]);
      }
    }
    return HostConfig.load(file, flags);
  }

  private Optional<StatusView> restart(Supervisor supervisor, LevelHold hold)
      throws IOException, InterruptedException {
    if (hold != LevelHold.KEEP) { // a plain restart must also replace an agent that hangs
      hold.save(config, agent.status().featureLevel());
    }
    restart(supervisor);
    StatusView status;
    try {
      status = agent.status();
    } catch (ApiException e) {
      if (hold == LevelHold.KEEP) {
        return Optional.empty();
      }
      throw e;
    }
    hold.verify(status);
    return Optional.of(status);
  }

  private void restart(Supervisor supervisor) throws IOException, InterruptedException {
    Optional<ProcessHandle> old = DirectoryLock.holder(config.files().directory());
    Runnable endStandby = () -> {};
    try {
      endStandby = StandbyKeeper.startStandby(config.settings().socket());
    } catch (IOException | RuntimeException e) { // a broken host must still be restartable
      notes.accept("warning: names may not resolve during the restart: " + e.getMessage());
    }
    try {
      if (supervisor instanceof Systemd) {
        Systemd.restart();
      } else {
        HostDown.stopAgent(config.files());
        supervisor.start(config);
        awaitStart(supervisor);
      }
    } catch (IOException | RuntimeException e) {
      if (old.filter(ProcessHandle::isAlive).isPresent()) {
        endStandby.run(); // its frozen names would hide the agent's
      }
      throw e;
    }
  }

  /** Waits for the new agent, with retries, because it may be too busy to respond. */
  private void awaitStart(Supervisor supervisor) throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(START_TIMEOUT);
    while (true) {
      try {
        new HostUp(config, supervisor, notes).awaitResponse(deadline);
        return;
      } catch (ApiException e) {
        if (supervisor.failure().isPresent() || !deadline.pause()) {
          throw e;
        }
      }
    }
  }
}
