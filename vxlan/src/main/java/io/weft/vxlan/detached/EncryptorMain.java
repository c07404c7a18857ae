package io.weft.vxlan.detached;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.NativeHeap;
import io.weft.linux.ffi.Processes;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.esp.AeadProvider;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.user.CryptoLadder;
import io.weft.vxlan.user.EncryptorSettings;
import io.weft.vxlan.user.FdbUpdate;
import io.weft.vxlan.user.Offloads;
import io.weft.vxlan.user.Tuning;
import io.weft.vxlan.user.UserEncryptor;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The encryptor process (design/data-plane.md). It serves one agent at a time. It exits when an
 * agent leaves it without tunnels, when its socket is removed, or after a key lifetime without a
 * plan.
 */
public final class EncryptorMain {
  /** Printed once the control socket is listening. */
  static final String READY = "ready";

  private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long CONNECTED_NANOS = TimeUnit.SECONDS.toNanos(15);
  private static final long MAX_UNPLANNED_NANOS = TimeUnit.HOURS.toNanos(1);

  private final UserEncryptor encryptor;
  private final ControlDirectory directory;
  private boolean handedOver;
  private volatile boolean connected;

  /**
   * When the last plan arrived. Only plans count as contact, since a crash-looping agent applies no
   * revocations.
   */
  private volatile long plannedNanos = System.nanoTime();

  private EncryptorMain(UserEncryptor encryptor, ControlDirectory directory) {
    this.encryptor = encryptor;
    this.directory = directory;
  }

  /** Builds the arguments of {@link #main}. */
  static List<String> arguments(ControlDirectory directory, EncryptorSettings settings) {
    return List.of(
        directory.path().toString(),
        settings.local().getHostAddress(),
        Integer.toString(settings.espPort()),
        Integer.toString(settings.vxlanPort()),
        settings.tuning().crypto(),
        settings.tuning().offloads().name(),
        Integer.toString(settings.tuning().queues()));
  }

  /** Internal entry point. On failure, the last line of output is the reason. */
  public static void main(String[] args) {
    Processes.leaveSession(); // ignore terminal signals meant for the agent
    NativeHeap.keepLittle();
    ControlDirectory directory = new ControlDirectory(Path.of(args[0]));
    Tuning tuning = new Tuning(args[4], Offloads.valueOf(args[5]), Integer.parseInt(args[6]));
    EncryptorSettings settings =
        new EncryptorSettings(
            InetAddress.ofLiteral(args[1]),
            Integer.parseInt(args[2]),
            Integer.parseInt(args[3]),
            tuning);
    try (UserEncryptor encryptor = open(directory, settings);
        ServerSocketChannel agents = directory.listen()) {
      System.out.println(READY);
      boolean heard = !System.out.checkError(); // the agent may have exited
      if (heard || !encryptor.published().isEmpty()) {
        Thread.ofPlatform().name("weft-warm-up").daemon().start(encryptor::warmUp);
        new EncryptorMain(encryptor, directory).run(agents);
      }
    } catch (IOException | RuntimeException e) {
      System.out.println(e.getMessage());
    }
  }

  private static UserEncryptor open(ControlDirectory directory, EncryptorSettings settings)
      throws IOException {
    AeadProvider crypto = CryptoLadder.choose(settings.tuning().crypto()).orElseThrow();
    String former = System.getenv(Succession.VARIABLE);
    return former == null
        ? UserEncryptor.open(settings, crypto)
        : Succession.takeOver(Path.of(former), directory, settings, crypto);
  }

  private void run(ServerSocketChannel agents) throws IOException {
    Thread serving = Thread.currentThread();
    Thread watcher =
        Thread.ofPlatform().name("weft-watch").daemon(true).start(() -> watch(serving));
    do {
      SocketChannel accepted = agents.accept();
      connected = true;
      try (ControlLink agent = new ControlLink(accepted)) {
        serve(agent);
      } catch (IOException ended) {
        // Forwarding continues however the agent disconnects.
      }
      connected = false;
      LockSupport.unpark(watcher);
    } while (!handedOver && !encryptor.published().isEmpty());
    if (!handedOver) {
      directory.remove();
    }
  }

  private void serve(ControlLink agent) throws IOException {
    FormerKeys former = new FormerKeys(encryptor.published(), encryptor.forwarded().relays());
    agent.writeGreeting(new ControlLink.Greeting(encryptor.inside().fd(), encryptor.description()));
    agent.flush();
    while (!handedOver) {
      switch (agent.readRequest()) {
        case APPLY -> {
          agent.writeText(publish(agent.readState(), former));
          plannedNanos = System.nanoTime();
        }
        case REPORT -> agent.writeReport(encryptor.report());
        case PORTS -> agent.writeInts(encryptor.ports());
        case OPEN_PORT -> {
          int vni = agent.readInt();
          int queue = agent.readInt();
          int vxlanIndex = agent.readInt();
          agent.writeText(attempt(() -> encryptor.openPort(vni, queue, vxlanIndex)));
        }
        case UPDATE_FDB -> {
          List<FdbUpdate> updates = agent.readUpdates();
          boolean complete = agent.readInt() != 0;
          agent.writeText(attempt(() -> encryptor.update(updates, complete)));
        }
        case HAND_OVER -> {
          handedOver = true;
          agent.writeHandover(
              new ControlLink.HandoverState(encryptor.handOver(), encryptor.forwarded()));
        }
      }
      agent.flush();
    }
  }

  private @Nullable String publish(DesiredState desired, FormerKeys former) {
    return attempt(() ->
        encryptor.publish(
            former.addedTo(desired, encryptor::hasReceived), former.forwarding(desired)));
  }

  /** Runs a change, and returns its error message or null on success. */
  private static @Nullable String attempt(Runnable change) {
    try {
      change.run();
      return null;
    } catch (IllegalArgumentException | KernelException | LibcException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private void watch(Thread serving) {
    while (Files.exists(directory.socket())
        && System.nanoTime() - plannedNanos < MAX_UNPLANNED_NANOS) {
      LockSupport.parkNanos(connected ? CONNECTED_NANOS : POLL_NANOS);
    }
    serving.interrupt(); // closes the channel that it is blocked on
  }
}
