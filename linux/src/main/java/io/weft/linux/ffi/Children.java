package io.weft.linux.ffi;

import static io.weft.linux.ffi.Downcall.handle;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.io.File;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Spawns child processes that inherit a descriptor, which {@link ProcessBuilder} cannot do. */
public final class Children {
  private static final MethodHandle SPAWN =
      handle(
          "posix_spawnp",
          FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS));
  private static final MethodHandle ACTIONS_INIT =
      handle("posix_spawn_file_actions_init", FunctionDescriptor.of(JAVA_INT, ADDRESS));
  private static final MethodHandle ACTIONS_DESTROY =
      handle("posix_spawn_file_actions_destroy", FunctionDescriptor.of(JAVA_INT, ADDRESS));
  private static final MethodHandle ADD_DUP2 =
      handle(
          "posix_spawn_file_actions_adddup2",
          FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT));
  private static final MethodHandle ADD_CLOSE =
      handle(
          "posix_spawn_file_actions_addclose", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle ATTRIBUTES_INIT =
      handle("posix_spawnattr_init", FunctionDescriptor.of(JAVA_INT, ADDRESS));
  private static final MethodHandle SET_FLAGS =
      handle("posix_spawnattr_setflags", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_SHORT));
  private static final MethodHandle PIPE =
      handle("pipe2", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle WAITPID =
      handle("waitpid", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));

  private static final short POSIX_SPAWN_SETSID = 0x80;

  /** Fits posix_spawnattr_t (336 bytes) and posix_spawn_file_actions_t (80). */
  private static final int OPAQUE_BYTES = 512;

  /** Margin for descriptors that other threads open just before the spawn. */
  private static final int SPARE_DESCRIPTORS = 1024;

  private Children() {}

  /** The descriptors of a pipe. */
  public record Pipe(int readEnd, int writeEnd) {}

  /** pipe2(2), with O_CLOEXEC. */
  public static Pipe pipe() {
    int[] ends = new int[2];
    int result =
        Downcall.call((state, memory) -> {
          MemorySegment fds = memory.allocate(JAVA_INT, 2);
          int status = (int) PIPE.invokeExact(state, fds, Descriptors.O_CLOEXEC);
          MemorySegment.copy(fds, JAVA_INT, 0, ends, 0, 2);
          return status;
        });
    if (result < 0) {
      throw new LibcException("pipe2", -result);
    }
    return new Pipe(ends[0], ends[1]);
  }

  /**
   * posix_spawnp(3): starts a program in a new session with this process's environment, and returns
   * its PID. Its only descriptor is {@code input}, as standard input.
   *
   * @param arguments includes argv[0]
   * @throws LibcException if the program is not on the PATH or cannot run
   */
  public static int spawn(String program, List<String> arguments, int input) {
    return spawn(program, arguments, input, List.of());
  }

  /** Like {@link #spawn(String, List, int)}, but the child also keeps {@code shared}. */
  public static int spawn(String program, List<String> arguments, int input, List<Integer> shared) {
    Set<Integer> kept = Set.copyOf(shared);
    // The JDK's descriptors lack O_CLOEXEC, and only recent C libraries have closefrom.
    int last = highestDescriptor() + SPARE_DESCRIPTORS;
    int[] child = new int[1];
    int errno =
        Downcall.call((state, memory) -> {
          MemorySegment attributes = memory.allocate(OPAQUE_BYTES, Long.BYTES);
          int _ = (int) ATTRIBUTES_INIT.invokeExact(state, attributes);
          int _ = (int) SET_FLAGS.invokeExact(state, attributes, POSIX_SPAWN_SETSID);
          MemorySegment actions = memory.allocate(OPAQUE_BYTES, Long.BYTES);
          int _ = (int) ACTIONS_INIT.invokeExact(state, actions);
          int _ = (int) ADD_DUP2.invokeExact(state, actions, input, 0);
          for (int fd = 1; fd <= last; fd++) {
            if (kept.contains(fd)) { // duplicating it onto itself clears FD_CLOEXEC
              int _ = (int) ADD_DUP2.invokeExact(state, actions, fd, fd);
            } else {
              int _ = (int) ADD_CLOSE.invokeExact(state, actions, fd);
            }
          }
          MemorySegment pid = memory.allocate(JAVA_INT);
          int result =
              (int)
                  SPAWN.invokeExact(
                      state,
                      pid,
                      memory.allocateFrom(program),
                      actions,
                      attributes,
                      Processes.strings(memory, arguments),
                      Processes.variables(memory, System.getenv()));
          int _ = (int) ACTIONS_DESTROY.invokeExact(state, actions);
          child[0] = pid.get(JAVA_INT, 0);
          return result;
        });
    if (errno != 0) {
      throw new LibcException("start " + program, errno);
    }
    Thread.ofPlatform().name("weft-reaper").daemon(true).start(() -> reap(child[0]));
    return child[0];
  }

  /** Reaps a child process, so that it does not remain a zombie. */
  private static void reap(int pid) {
    Downcall.Body wait = (state, _) -> (int) WAITPID.invokeExact(state, pid, MemorySegment.NULL, 0);
    while (Downcall.call(wait) == -Errno.EINTR) {
      // Retry.
    }
  }

  private static int highestDescriptor() {
    String[] open = Objects.requireNonNull(new File("/proc/self/fd").list(), "/proc is needed");
    return Arrays.stream(open).mapToInt(Integer::parseInt).max().orElse(0);
  }
}
