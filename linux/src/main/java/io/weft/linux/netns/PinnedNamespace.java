package io.weft.linux.netns;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Processes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A network namespace that outlives this process, mounted on a path of the host. A service or a
 * container has its own mount namespace, which ends with it, so the mount is made in that of
 * process 1.
 */
public record PinnedNamespace(Path path) {
  private static final Path INIT = Path.of("/proc/1");
  private static final Path SELF = Path.of("/proc/self");

  public boolean exists() {
    return NetworkNamespace.isMountedOn(mounted());
  }

  public NetworkNamespace open() {
    return NetworkNamespace.open(mounted());
  }

  /** Mounts a namespace on the path, unless one is there. */
  public void pin(NetworkNamespace namespace) {
    if (!exists()) {
      inHolder(() -> {
        NetworkNamespace.unbind(path);
        namespace.bindTo(path);
      });
    }
  }

  public void unpin() {
    inHolder(() -> NetworkNamespace.unbind(path));
  }

  private Path mounted() {
    return Path.of(holder() + "/root" + path.toAbsolutePath());
  }

  /** Process 1, unless it belongs to another network namespace, and so to another host. */
  private static Path holder() {
    return shares(INIT, "ns/net") ? INIT : SELF;
  }

  private static boolean shares(Path process, String namespace) {
    try {
      return Files.isSameFile(process.resolve(namespace), SELF.resolve(namespace));
    } catch (IOException _) {
      return false;
    }
  }

  private static void inHolder(Runnable work) {
    if (shares(holder(), "ns/mnt")) {
      work.run();
      return;
    }
    int mounts = Descriptors.open(INIT + "/ns/mnt", Descriptors.O_RDONLY | Descriptors.O_CLOEXEC);
    try {
      Boolean _ =
          NetworkNamespace.onFreshThread(
              "weft-mount",
              () -> {
                Processes.unshare(
                    Processes.CLONE_FS); // setns(2) refuses a thread that shares its root
                Processes.setns(mounts, Processes.CLONE_NEWNS);
                work.run();
                return true;
              });
    } finally {
      Descriptors.close(mounts);
    }
  }
}
