package io.weft.linux.netns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NetworkNamespaceTest {
  private static NetworkNamespace createOrSkip() {
    try {
      return NetworkNamespace.createPrivate();
    } catch (MissingCapabilityException e) {
      throw Prerequisite.NETNS.missing(e.getMessage());
    }
  }

  @Test
  void aPrivateNamespaceHasOnlyItsOwnLoopbackAndLeavesTheCallerWhereItWas() throws IOException {
    try (NetworkNamespace before = NetworkNamespace.current();
        NetworkNamespace made = createOrSkip()) {
      assertThat(made.sameAs(before)).isFalse();
      String links = made.call(() -> Files.readString(Path.of("/proc/thread-self/net/dev")));
      assertThat(links.lines().filter(line -> line.contains(":"))).hasSize(1);
      assertThat(links).contains("lo:");
      try (NetworkNamespace after = NetworkNamespace.current()) {
        assertThat(after.sameAs(before)).isTrue();
      }
    }
  }

  /** With every carrier busy, the thread that wakes the caller has to start another. */
  @Test
  void aVirtualCallerResumesInItsOwnNamespace() throws Exception {
    var scheduler = ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
    int parallelism = scheduler.getParallelism();

    var entered = new CountDownLatch(1);
    var busy = new CountDownLatch(1);
    var finished = new AtomicBoolean();
    try (NetworkNamespace host = NetworkNamespace.current();
        NetworkNamespace made = createOrSkip()) {
      scheduler.setParallelism(scheduler.getPoolSize() + 32);
      var caller =
          new FutureTask<>(() -> {
            made.call(() -> {
              entered.countDown();
              busy.await();

              return true;
            });
            return NetworkNamespace.current();
          });
      Thread thread = Thread.startVirtualThread(caller);
      entered.await();
      do {
        Thread.sleep(20);
      } while (thread.getState() != Thread.State.WAITING);
      occupyCarriers(scheduler, finished);
      busy.countDown();
      try (NetworkNamespace after = caller.get(1, TimeUnit.MINUTES)) {
        assertThat(after.sameAs(host)).isTrue();
      }
    } finally {
      finished.set(true);
      scheduler.setParallelism(parallelism);
    }
  }

  private static void occupyCarriers(VirtualThreadSchedulerMXBean scheduler, AtomicBoolean finished)
      throws InterruptedException {
    while (scheduler.getMountedVirtualThreadCount() < scheduler.getPoolSize()) {
      var mounted = new CountDownLatch(1);
      Thread.startVirtualThread(() -> {
        mounted.countDown();
        while (!finished.get()) {
          Thread.onSpinWait();
        }
      });
      mounted.await();
    }
  }

  @Test
  void anInterruptedCallerGetsTheResultAndStaysInterrupted() {
    try (NetworkNamespace made = createOrSkip()) {
      Thread.currentThread().interrupt();
      String result = made.call(() -> "done");
      assertThat(Thread.interrupted()).isTrue();
      assertThat(result).isEqualTo("done");
    }
  }

  @Test
  void aChildProcessStartedInACallInheritsTheNamespace() {
    try (NetworkNamespace made = createOrSkip()) {
      String expected =
          made.call(() -> Files.readSymbolicLink(Path.of("/proc/thread-self/ns/net")).toString());
      String seen =
          made.call(() -> {
            Process child = Programs.command("readlink", "/proc/self/ns/net").start();
            return new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .strip();
          });
      assertThat(seen).isEqualTo(expected);
    }
  }

  @Test
  void aNamedNamespaceCanBeOpenedByItsPathAndUnnamedAgain(@TempDir Path directory) {
    Path name = directory.resolve("weft-test-ns");
    try (NetworkNamespace made = createOrSkip()) {
      made.bindTo(name);
      try (NetworkNamespace again = NetworkNamespace.open(name)) {
        assertThat(again.sameAs(made)).isTrue();
        assertThatThrownBy(() -> made.bindTo(name)).hasMessageContaining("already");
      } finally {
        NetworkNamespace.unbind(name);
      }
      assertThat(name).doesNotExist();
    }
  }

  /** Where {@code weft lab up} came before the first {@code ip netns add}, the lab stayed. */
  @Test
  void aNameCanBeTakenBackAfterIpNetnsHasUsedTheSameDirectory(@TempDir Path directory)
      throws Exception {
    Path names = directory.resolve("names");
    try (NetworkNamespace made = createOrSkip()) {
      NetworkNamespace.shareNames(names);
      NetworkNamespace.shareNames(names);
      try {
        assertThat(mounts(names)).hasSize(1);
        Path name = names.resolve("weft-test-ns");
        made.bindTo(name);
        asIpNetnsAddDoes(names);
        NetworkNamespace.unbind(name);
        assertThat(name).doesNotExist();
        assertThat(mounts(names)).hasSize(1);
      } finally {
        run("umount", "-l", names.toString());
      }
    }
  }

  /** See netns_add() of iproute2's ip/ipnetns.c. */
  private static void asIpNetnsAddDoes(Path names) throws Exception {
    if (run("mount", "--make-rshared", names.toString()) != 0) {
      run("mount", "--rbind", names.toString(), names.toString());
      run("mount", "--make-rshared", names.toString());
    }
  }

  private static int run(String... command) throws Exception {
    return Programs.command(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start()
        .waitFor();
  }

  /** What is mounted there or below. */
  private static List<String> mounts(Path directory) throws IOException {
    try (Stream<String> lines = Files.lines(Path.of("/proc/self/mountinfo"))) {
      return lines.filter(line -> line.contains(" " + directory)).toList();
    }
  }

  @Test
  void taskExceptionPropagatesToTheCaller() {
    try (NetworkNamespace made = createOrSkip()) {
      assertThatThrownBy(() ->
              made.run(() -> {
                throw new IllegalStateException("as it is");
              }))
          .isExactlyInstanceOf(IllegalStateException.class)
          .hasMessage("as it is");
    }
  }

  @Test
  void aFailedCallSaysWhichCallAndWhy() {
    assertThatThrownBy(() -> Descriptors.open("/nowhere/at/all", Descriptors.O_RDONLY))
        .isInstanceOfSatisfying(
            LibcException.class, e -> assertThat(e.errno()).isEqualTo(Errno.ENOENT))
        .hasMessageContaining("open /nowhere/at/all")
        .hasMessageContaining("ENOENT");
  }
}
