package io.weft.vxlan.detached;

import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.esp.AeadProvider;
import io.weft.vxlan.ffi.LibcException;
import io.weft.vxlan.ffi.NativeHeap;
import io.weft.vxlan.ffi.Processes;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.user.CryptoLadder;
import io.weft.vxlan.user.EncryptorSettings;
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
 * The encryptor's process (docs/internals/data-plane.md). It serves one agent after the other, and
 * ends when it is left alone without a tunnel, when its socket is removed, or when no agent has
 * brought a plan for as long as keys are meant to live.
 */
public final class EncryptorMain {
  /** The line by which it says that it listens. */
  static final String READY = "ready";

  private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long CONNECTED_NANOS = TimeUnit.SECONDS.toNanos(15);
  private static final long LONGEST_ALONE_NANOS = TimeUnit.HOURS.toNanos(1);

  private final UserEncryptor encryptor;
  private final ControlFolder folder;
  private boolean handedOver;
  private volatile boolean connected;

  /** Only a plan counts: an agent whose start fails again and again revokes nothing. */
  private volatile long plannedNanos = System.nanoTime();

  private EncryptorMain(UserEncryptor encryptor, ControlFolder folder) {
    this.encryptor = encryptor;
    this.folder = folder;
  }

  /** What {@link #main} is to be called with. */
  static List<String> arguments(ControlFolder folder, EncryptorSettings settings) {
    return List.of(
        folder.path().toString(),
        settings.local().getHostAddress(),
        Integer.toString(settings.espPort()),
        Integer.toString(settings.vxlanPort()),
        settings.tuning().crypto(),
        settings.tuning().offloads().name(),
        Integer.toString(settings.tuning().queues()));
  }

  /** Not for people. Its last line says why it could not begin. */
  public static void main(String[] args) {
    Processes.leaveSession(); // what a terminal sends to the agent is not meant for this one
    NativeHeap.keepLittle();
    ControlFolder folder = new ControlFolder(Path.of(args[0]));
    Tuning tuning = new Tuning(args[4], Offloads.valueOf(args[5]), Integer.parseInt(args[6]));
    EncryptorSettings settings =
        new EncryptorSettings(
            InetAddress.ofLiteral(args[1]),
            Integer.parseInt(args[2]),
            Integer.parseInt(args[3]),
            tuning);
    try (UserEncryptor encryptor = open(folder, settings);
        ServerSocketChannel agents = folder.listen()) {
      System.out.println(READY);
      boolean heard = !System.out.checkError(); // the agent may not have lived so long
      if (heard || !encryptor.published().isEmpty()) {
        Thread.ofPlatform().name("weft-warm-up").daemon().start(encryptor::warmUp);
        new EncryptorMain(encryptor, folder).run(agents);
      }
    } catch (IOException | RuntimeException e) {
      System.out.println(e.getMessage());
    }
  }

  private static UserEncryptor open(ControlFolder folder, EncryptorSettings settings)
      throws IOException {
    AeadProvider crypto = CryptoLadder.choose(settings.tuning().crypto()).orElseThrow();
    String former = System.getenv(Succession.VARIABLE);
    return former == null
        ? UserEncryptor.open(settings, crypto)
        : Succession.takeOver(Path.of(former), folder, settings, crypto);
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
        // In order or not: frames go on.
      }
      connected = false;
      LockSupport.unpark(watcher);
    } while (!handedOver && !encryptor.published().isEmpty());
    if (!handedOver) {
      folder.remove();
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
        case HAND_OVER -> {
          handedOver = true;
          agent.writeHandover(
              new ControlLink.HandoverState(encryptor.handOver(), encryptor.forwarded()));
        }
      }
      agent.flush();
    }
  }

  /** Why they are refused; null when they are not. */
  private @Nullable String publish(DesiredState desired, FormerKeys former) {
    try {
      encryptor.publish(
          former.addedTo(desired, encryptor::hasReceived), former.forwarding(desired));
      return null;
    } catch (IllegalArgumentException | KernelException | LibcException e) {
      return String.valueOf(e.getMessage());
    }
  }

  private void watch(Thread serving) {
    while (Files.exists(folder.socket())
        && System.nanoTime() - plannedNanos < LONGEST_ALONE_NANOS) {
      LockSupport.parkNanos(connected ? CONNECTED_NANOS : LOOK_NANOS);
    }
    serving.interrupt(); // closes whatever it waits on
  }
}
