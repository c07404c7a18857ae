package io.weft.vxlan.user;

import io.weft.linux.ffi.Processes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A TAP, a socket, and the thread that runs an {@link EncryptorLoop} between them. */
final class EncryptorQueue implements AutoCloseable {

  private final int number;
  private final TapDevice tap;
  private final EspSocket socket;
  private final EncryptorLoop loop;
  private final CompletableFuture<Boolean> realTimeDenied = new CompletableFuture<>();
  private @Nullable Thread thread;
  private volatile @Nullable String failure;

  /** The TAP and the socket are closed with this; {@code inboxes} are all queues', by number. */
  EncryptorQueue(
      int number,
      TapDevice tap,
      EspSocket socket,
      List<QueueInbox> inboxes,
      UserForwarding forwarding,
      EncryptorSettings settings) {
    this.number = number;
    this.tap = tap;
    this.socket = socket;
    List<QueueInbox> others = new ArrayList<>(inboxes);
    QueueInbox own = others.remove(number);
    loop =
        new EncryptorLoop(
            tap.fd(),
            settings.tuning().offloads(),
            socket.fd(),
            own,
            others,
            forwarding,
            settings.local(),
            settings.vxlanPort());
  }

  void start(boolean wantRealTime) {
    thread =
        Thread.ofPlatform()
            .name("weft-encryptor" + number)
            .daemon(true)
            .start(() -> work(wantRealTime));
  }

  private void work(boolean wantRealTime) {
    try {
      // Under load, normal scheduling would delay packets by milliseconds.
      boolean realTime = wantRealTime && Processes.tryRealTime() >= 0;
      realTimeDenied.complete(wantRealTime && !realTime);
      loop.run(realTime);
    } catch (RuntimeException | Error e) {
      // Fail closed: without this thread nothing goes in or out.
      StackTraceElement[] stack = e.getStackTrace();
      failure = "the encryptor has stopped: " + e + (stack.length == 0 ? "" : " at " + stack[0]);
      realTimeDenied.complete(false);
    }
  }

  /** Whether real-time priority was denied. Call after {@link #start}. */
  boolean isRealTimeDenied() {
    return realTimeDenied.join();
  }

  EspSocket socket() {
    return socket;
  }

  EncryptorLoop loop() {
    return loop;
  }

  Optional<String> failure() {
    return Optional.ofNullable(failure);
  }

  @Override
  public void close() {
    loop.stop();
    boolean interrupted = false;
    while (thread != null) {
      try {
        thread.join();
        break;
      } catch (InterruptedException e) {
        // Keep waiting: the thread's descriptors must not be closed and reused while it runs.
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    failure = "the encryptor has been closed";
    loop.close();
    socket.close();
    tap.close();
  }
}
