package io.weft.linux.netns;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.ffi.Processes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * A Linux network namespace, held by a file descriptor (network_namespaces(7)).
 *
 * <p>Namespaces are per thread, so {@link #call} uses a new platform thread and never leaves a
 * pooled one in the wrong namespace. Sockets and devices stay in the namespace where they were
 * created, whichever thread uses them later.
 */
public final class NetworkNamespace implements AutoCloseable {
  private static final String REMEDY =
      "run as root with this capability (in a container: --cap-add SYS_ADMIN), or inside 'unshare -Urnm'";

  private static final int SIOCGSKNS = 0x894C;

  private final int fd;
  private final AtomicBoolean closed = new AtomicBoolean();

  private NetworkNamespace(int fd) {
    this.fd = fd;
  }

  /**
   * Opens a path such as {@code /run/netns/NAME} or {@code /proc/PID/ns/net}.
   *
   * @throws LibcException if it does not exist
   */
  public static NetworkNamespace open(Path path) {
    return new NetworkNamespace(
        Descriptors.open(path.toString(), Descriptors.O_RDONLY | Descriptors.O_CLOEXEC));
  }

  /** The namespace of a socket. Needs CAP_NET_ADMIN there. */
  public static NetworkNamespace ofSocket(int socket) {
    return new NetworkNamespace(Descriptors.ioctl(socket, SIOCGSKNS, MemorySegment.NULL));
  }

  /** Whether a namespace is mounted on the path, which is an empty file until then. */
  public static boolean isMountedOn(Path path) {
    try {
      return Files.exists(path)
          && Files.getAttribute(path, "unix:dev")
              .equals(Files.getAttribute(Path.of("/proc/self/ns/net"), "unix:dev"));
    } catch (IOException _) {
      return false;
    }
  }

  /** The namespace of the calling thread. */
  public static NetworkNamespace current() {
    return open(Path.of("/proc/thread-self/ns/net"));
  }

  /**
   * Creates an anonymous namespace, kept alive by this object and by any thread or socket in it.
   *
   * @throws MissingCapabilityException without CAP_SYS_ADMIN
   */
  public static NetworkNamespace createPrivate() {
    return onFreshThread(
        "weft-netns-create",
        () -> {
          try {
            Processes.unshare(Processes.CLONE_NEWNET);
          } catch (LibcException e) {
            if (e.notPermitted()) {
              throw new MissingCapabilityException(
                  "CAP_SYS_ADMIN", "create a network namespace", REMEDY, e);
            }
            throw e;
          }
          return current();
        });
  }

  /**
   * Runs {@code work} inside the namespace and waits for it. Child processes that it starts inherit
   * the namespace, and so do threads: start no long-lived thread here unless it is to stay.
   * Submitting to a thread pool or waking a virtual thread may start one.
   *
   * @return what {@code work} returned
   * @throws MissingCapabilityException without CAP_SYS_ADMIN
   * @throws RuntimeException what {@code work} threw; a checked exception is wrapped in {@link
   *     CompletionException}
   */
  public <T> T call(Callable<T> work) {
    int target = fd();
    return onFreshThread(
        "weft-netns-call",
        () -> {
          enter(target);
          return work.call();
        });
  }

  /** As {@link #call}, for work without a result. */
  public void run(Runnable work) {
    int target = fd();
    Boolean _ =
        onFreshThread(
            "weft-netns-call",
            () -> {
              enter(target);
              work.run();
              return true;
            });
  }

  /**
   * As {@link #call}, but borrows the calling thread where it can, since a handoff is slow on a
   * busy host. For short work.
   */
  public <T> T visit(Supplier<T> work) {
    if (Thread.currentThread().isVirtual()) {
      return call(work::get);
    }
    try (NetworkNamespace origin = current()) {
      try {
        origin.enterForGood();
      } catch (MissingCapabilityException _) {
        return call(work::get); // the thread could not switch back
      }
      enterForGood();
      try {
        return work.get();
      } finally {
        origin.enterForGood();
      }
    }
  }

  /** Moves the calling thread permanently. Use only on a dedicated thread. */
  public void enterForGood() {
    enter(fd());
  }

  private static void enter(int fd) {
    try {
      Processes.setns(fd, Processes.CLONE_NEWNET);
    } catch (LibcException e) {
      if (e.notPermitted()) {
        throw new MissingCapabilityException(
            "CAP_SYS_ADMIN", "enter a network namespace", REMEDY, e);
      }
      throw e;
    }
  }

  /**
   * Runs work on a new thread. Waits for the thread, not its result. Completing a future would
   * unpark a virtual caller from inside the namespace, and a carrier thread started for it would
   * stay there.
   */
  static <T> T onFreshThread(String name, Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    joinUninterruptibly(Thread.ofPlatform().name(name).daemon(true).start(task));
    if (task.state() == Future.State.SUCCESS) {
      return task.resultNow();
    }
    switch (task.exceptionNow()) {
      case RuntimeException e -> throw e;
      case Error e -> throw e;
      case Throwable e -> throw new CompletionException(e);
    }
  }

  private static void joinUninterruptibly(Thread thread) {
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException _) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * The descriptor, for IFLA_NET_NS_FD. This object keeps ownership.
   *
   * @throws IllegalStateException after {@link #close}
   */
  public int fd() {
    if (closed.get()) {
      throw new IllegalStateException("this network namespace has been closed");
    }
    return fd;
  }

  /** Whether both are the same namespace. */
  public boolean sameAs(NetworkNamespace other) {
    try {
      return identity(fd()).equals(identity(other.fd()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Identifies a namespace by its inode, since a bind mount changes the text of the descriptor's
   * link.
   */
  private static Object identity(int fd) throws IOException {
    return Files.getAttribute(Path.of("/proc/self/fd/" + fd), "unix:ino");
  }

  /**
   * Bind-mounts the namespace like {@code ip netns add}, so that it persists until {@link #unbind}.
   *
   * @throws MissingCapabilityException without CAP_SYS_ADMIN over the mount namespace
   */
  public void bindTo(Path path) {
    try {
      Files.createDirectories(path.toAbsolutePath().getParent());
      Files.createFile(path);
    } catch (FileAlreadyExistsException e) {
      throw new IllegalStateException("there is already a namespace at " + path, e);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create the mount point " + path, e);
    }
    try {
      Processes.mount("/proc/self/fd/" + fd(), path, "none", Processes.MS_BIND);
    } catch (LibcException e) {
      deleteQuietly(path);
      throw notPermitted(e);
    }
  }

  /**
   * Makes a namespace directory a shared mount, as the first {@code ip netns add} after boot does.
   * Otherwise that command would later duplicate every mount in it, and {@link #unbind} could
   * remove only one of each pair.
   *
   * @throws MissingCapabilityException without CAP_SYS_ADMIN over the mount namespace
   */
  public static void shareNames(Path directory) {
    try {
      Files.createDirectories(directory);
      if (!tryShare(directory)) {
        Processes.mount(
            directory.toString(), directory, "none", Processes.MS_BIND | Processes.MS_REC);
        share(directory);
      }
    } catch (LibcException e) {
      throw notPermitted(e);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create " + directory, e);
    }
  }

  /** Makes a directory a shared mount, or returns false if it is not a mount point. */
  private static boolean tryShare(Path directory) {
    try {
      share(directory);
      return true;
    } catch (LibcException e) {
      if (e.errno() == Errno.EINVAL) {
        return false;
      }
      throw e;
    }
  }

  private static void share(Path directory) {
    Processes.mount("", directory, "none", Processes.MS_SHARED | Processes.MS_REC);
  }

  private static RuntimeException notPermitted(LibcException e) {
    return e.notPermitted()
        ? new MissingCapabilityException("CAP_SYS_ADMIN", "name a network namespace", REMEDY, e)
        : e;
  }

  /** Undoes {@link #bindTo}: unmounts and deletes the file; does nothing when there is none. */
  public static void unbind(Path path) {
    if (!Files.exists(path)) {
      return;
    }
    try {
      Processes.umount2(path, Processes.MNT_DETACH);
    } catch (LibcException e) {
      if (e.errno() != Errno.EINVAL) {
        throw e;
      }
      // Not a mount point: left over from a failed bind.
    }
    deleteQuietly(path);
  }

  private static void deleteQuietly(Path path) {
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + path, e);
    }
  }

  /** Closes the descriptor. The kernel destroys the namespace with its last reference. */
  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      Descriptors.close(fd);
    }
  }
}
