package io.weft.linux.ffi;

import static io.weft.linux.ffi.Downcall.checked;
import static io.weft.linux.ffi.Downcall.handle;
import static io.weft.linux.ffi.Downcall.variadic;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** System calls for processes, namespaces and mounts. */
public final class Processes {
  private static final MethodHandle UNSHARE =
      handle("unshare", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
  private static final MethodHandle SETNS =
      handle("setns", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));
  private static final MethodHandle MOUNT =
      handle(
          "mount", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS));
  private static final MethodHandle UMOUNT2 =
      handle("umount2", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle KILL =
      handle("kill", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT));
  private static final MethodHandle EXECVPE =
      handle("execvpe", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS));
  private static final MethodHandle CLOSE_RANGE =
      variadic(
          "syscall", FunctionDescriptor.of(JAVA_LONG, JAVA_LONG, JAVA_INT, JAVA_INT, JAVA_INT), 1);
  private static final MethodHandle PTHREAD_SIGMASK =
      handle("pthread_sigmask", FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, ADDRESS));
  private static final MethodHandle SETSID = handle("setsid", FunctionDescriptor.of(JAVA_INT));
  private static final MethodHandle UMASK =
      handle("umask", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

  private static final MethodHandle SCHED_SETSCHEDULER =
      handle("sched_setscheduler", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, ADDRESS));

  /** SCHED_RR | SCHED_RESET_ON_FORK. */
  private static final int ROUND_ROBIN = 2 | 0x40000000;

  public static final int CLONE_FS = 0x200;
  public static final int CLONE_NEWNS = 0x20000;
  public static final int CLONE_NEWNET = 0x40000000;
  public static final int MS_BIND = 4096;
  public static final int MS_REC = 16384;
  public static final int MS_SHARED = 1 << 20;
  public static final int MNT_DETACH = 2;

  /** Since Linux 5.9; the same on all architectures. */
  private static final long SYS_CLOSE_RANGE = 436;

  private static final int CLOSE_RANGE_CLOEXEC = 4;
  private static final int FIRST_NON_STDIO_FD = 3;
  private static final int SIG_SETMASK = 2;

  /** sizeof(sigset_t) of glibc; the kernel's own is shorter. */
  private static final long SIGSET_BYTES = 128;

  private Processes() {}

  /** unshare(2) for the calling thread; CLONE_NEWNET works in a multithreaded process. */
  public static void unshare(int flags) {
    int _ =
        checked(
            "unshare", Downcall.call((state, memory) -> (int) UNSHARE.invokeExact(state, flags)));
  }

  /**
   * Gives the calling thread the lowest real-time priority. Returns 0 or -errno; EPERM without
   * CAP_SYS_NICE or a sufficient RLIMIT_RTPRIO.
   */
  public static int tryRealTime() {
    return Downcall.call((state, memory) -> {
      MemorySegment lowest = memory.allocateFrom(JAVA_INT, 1);
      return (int) SCHED_SETSCHEDULER.invokeExact(state, 0, ROUND_ROBIN, lowest);
    });
  }

  /** setsid(2); no effect on a process group leader. */
  public static void leaveSession() {
    int _ = Downcall.call((state, memory) -> (int) SETSID.invokeExact(state));
  }

  /** setns(2) for the calling thread only. */
  public static void setns(int fd, int type) {
    int _ =
        checked(
            "setns", Downcall.call((state, memory) -> (int) SETNS.invokeExact(state, fd, type)));
  }

  /** mount(2) without data. */
  public static void mount(String source, Path target, String type, long flags) {
    int _ =
        checked(
            "mount " + target,
            Downcall.call((state, memory) ->
                (int)
                    MOUNT.invokeExact(
                        state,
                        memory.allocateFrom(source),
                        memory.allocateFrom(target.toString()),
                        memory.allocateFrom(type),
                        flags,
                        MemorySegment.NULL)));
  }

  public static void umount2(Path target, int flags) {
    int _ =
        checked(
            "umount " + target,
            Downcall.call((state, memory) ->
                (int) UMOUNT2.invokeExact(state, memory.allocateFrom(target.toString()), flags)));
  }

  /** Sets the process's umask and returns the previous one. */
  public static int umask(int mask) {
    return Downcall.call((state, memory) -> (int) UMASK.invokeExact(state, mask));
  }

  /**
   * execvpe(3) in the calling thread's namespaces. The program inherits only the standard streams,
   * and no blocked signals. Does not return on success.
   *
   * @throws LibcException if the program is not on the PATH or cannot run
   */
  public static void exec(List<String> command, Map<String, String> environment) {
    int _ =
        checked(
            "exec " + command.getFirst(),
            Downcall.call((state, memory) -> {
              long _ =
                  (long)
                      CLOSE_RANGE.invokeExact(
                          state, SYS_CLOSE_RANGE, FIRST_NON_STDIO_FD, -1, CLOSE_RANGE_CLOEXEC);
              // JVM threads block SIGQUIT, and the signal mask survives exec.
              MemorySegment none = memory.allocate(SIGSET_BYTES);
              int _ =
                  (int) PTHREAD_SIGMASK.invokeExact(state, SIG_SETMASK, none, MemorySegment.NULL);
              return (int)
                  EXECVPE.invokeExact(
                      state,
                      memory.allocateFrom(command.getFirst()),
                      strings(memory, command),
                      variables(memory, environment));
            }));
  }

  /** Builds an envp array. */
  static MemorySegment variables(Arena memory, Map<String, String> environment) {
    return strings(
        memory, environment.entrySet().stream().map(v -> v.getKey() + "=" + v.getValue()).toList());
  }

  /** Builds a null-terminated array of C strings. */
  static MemorySegment strings(Arena memory, List<String> list) {
    MemorySegment pointers = memory.allocate(ADDRESS, list.size() + 1L);
    for (int i = 0; i < list.size(); i++) {
      pointers.setAtIndex(ADDRESS, i, memory.allocateFrom(list.get(i)));
    }
    return pointers;
  }

  /** kill(2): 0, or -errno ({@link Errno#ESRCH} negated when there is no such process). */
  public static int tryKill(int pid, int signal) {
    return Downcall.call((state, memory) -> (int) KILL.invokeExact(state, pid, signal));
  }
}
