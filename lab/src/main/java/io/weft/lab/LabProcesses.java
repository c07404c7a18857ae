package io.weft.lab;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A lab's processes. An environment variable identifies them even if the state is lost. */
final class LabProcesses {
  /** Holds the directory of the process's lab. */
  static final String VARIABLE = "WEFT_LAB";

  private static final int KILL_TIMEOUT_MILLIS = 10_000;
  private static final int REAP_TIMEOUT_MILLIS = 2_000;
  private static final int POLL_MILLIS = 20;

  private LabProcesses() {}

  /** Starts a program in a namespace and a new session, so that it outlives this process. */
  static ProcessRef startDetached(
      LabDirectory lab, NetworkNamespace namespace, List<String> command, String socket, Path log)
      throws IOException {
    List<String> whole = new ArrayList<>(List.of("setsid"));
    whole.addAll(command);
    ProcessBuilder builder = new ProcessBuilder(whole);
    builder.environment().put(VARIABLE, lab.path().toString());
    if (!socket.isEmpty()) {
      builder.environment().put("WEFT_SOCKET", socket);
    }
    builder.directory(Path.of("/").toFile());
    builder.redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()));
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.redirectErrorStream(true);
    Process process = callIn(namespace, builder::start);
    return ProcessRef.of(process.pid())
        .orElseThrow(() ->
            new ApiException(
                ErrorKind.REFUSED, "the process " + command.getFirst() + " exited immediately"));
  }

  /** Runs a task in a namespace, which the processes that it starts inherit. */
  static <T> T callIn(NetworkNamespace namespace, Callable<T> task) throws IOException {
    try {
      return namespace.call(task);
    } catch (java.util.concurrent.CompletionException e) {
      if (e.getCause() instanceof IOException io) {
        throw io;
      }
      throw e;
    }
  }

  /** Starts a process that does nothing but keep a namespace alive. */
  static ProcessRef startHolder(LabDirectory lab, NetworkNamespace namespace) throws IOException {
    return startDetached(lab, namespace, List.of("sleep", "infinity"), "", Path.of("/dev/null"));
  }

  /** Kills all of the lab's processes except this one and its ancestors. */
  static int killAll(LabDirectory lab) throws IOException {
    Set<Long> spared = new HashSet<>();
    Optional<ProcessHandle> ours = Optional.of(ProcessHandle.current());
    while (ours.isPresent()) {
      spared.add(ours.get().pid());
      ours = ours.get().parent();
    }
    int killed = 0;
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(KILL_TIMEOUT_MILLIS);
    Set<ProcessRef> signalled = new HashSet<>();
    while (true) {
      // Repeat, because a process may fork before it dies.
      List<ProcessRef> left = find(lab, spared);
      if (left.isEmpty()) {
        awaitReaped(signalled);
        return killed;
      }
      if (System.nanoTime() > deadlineNanos) {
        throw new ApiException(
            ErrorKind.REFUSED, "lab processes did not exit: " + left + "; try again");
      }
      for (ProcessRef process : left) {
        if (signalled.add(process) && process.signal(ProcessRef.SIGKILL)) {
          killed++;
        }
      }
      pause(POLL_MILLIS);
    }
  }

  /** Waits briefly for zombies to be reaped. */
  private static void awaitReaped(Set<ProcessRef> ended) {
    ended.forEach(LabClock::forget);
    for (int waited = 0; waited < REAP_TIMEOUT_MILLIS; waited += POLL_MILLIS) {
      if (ended.stream()
          .noneMatch(process -> ProcessRef.of(process.pid()).equals(Optional.of(process)))) {
        return;
      }
      pause(POLL_MILLIS);
    }
  }

  private static List<ProcessRef> find(LabDirectory lab, Set<Long> spared) throws IOException {
    byte[] wanted = (VARIABLE + "=" + lab.path()).getBytes(StandardCharsets.UTF_8);
    List<ProcessRef> found = new ArrayList<>();
    try (Stream<Path> processes = Files.list(Path.of("/proc"))) {
      for (Path process : processes.toList()) {
        String number = process.getFileName().toString();
        if (!number.isEmpty()
            && Character.isDigit(number.charAt(0))
            && !spared.contains(Long.parseLong(number))
            && hasVariable(process, wanted)) {
          ProcessRef.of(Long.parseLong(number))
              .filter(ref -> ref.condition() != ProcessRef.Condition.GONE)
              .ifPresent(found::add);
        }
      }
    }
    return found;
  }

  private static boolean hasVariable(Path process, byte[] wanted) {
    byte[] environment;
    try {
      environment = Files.readAllBytes(process.resolve("environ"));
    } catch (IOException e) {
      // It has exited, or belongs to another user.
      return false;
    }
    int start = 0;
    for (int at = 0; at <= environment.length; at++) {
      if (at == environment.length || environment[at] == 0) {
        if (java.util.Arrays.equals(environment, start, at, wanted, 0, wanted.length)) {
          return true;
        }
        start = at + 1;
      }
    }
    return false;
  }

  static void pause(int millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(ErrorKind.REFUSED, "interrupted", e);
    }
  }
}
