package io.weft.runtimes.docker.networks;

import io.weft.linux.ip.IpPrefix;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.EngineNetwork;
import io.weft.runtimes.docker.engine.Pool;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The networks that the engine is creating but does not list yet.
 *
 * <p>Older engines check that a name is free, call the drivers, and then store the network, all
 * without a lock. A mirror created meanwhile can get the same name, and containers can then use
 * neither network. The drivers never see the name, so a network is tracked by its IPv4 pool.
 *
 * <p>Any thread may call {@link #track} and {@link #released}. The other methods run on the
 * controller's thread.
 */
public final class PendingNetworks {
  /** Keeps a creation that hangs from blocking the controller. */
  private static final Duration EXPIRY = Duration.ofSeconds(5);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  private static final class Creation {
    final long startNanos = System.nanoTime();

    /** Null while the IPAM driver chooses the pool, which can take a quorum read. */
    volatile @Nullable Pool pool;
  }

  private final Engine engine;
  private final Queue<Creation> creations = new ConcurrentLinkedQueue<>();
  private Set<String> listedIds = Set.of();

  PendingNetworks(Engine engine) {
    this.engine = engine;
  }

  /** Runs a request for an IPv4 pool, which is the first sign of a new network. */
  public Pool track(Supplier<Pool> request) {
    Creation creation = new Creation();
    creations.add(creation);
    try {
      Pool pool = request.get();
      creation.pool = pool;
      return pool;
    } catch (RuntimeException e) {
      creations.remove(creation);
      throw e;
    }
  }

  public void released(Pool pool) {
    finishOne(pool::equals);
  }

  /** Forgets the pool request that the agent's own mirror caused. */
  void mirrored(IpPrefix subnet) {
    finishOne(pool -> !pool.isAutomatic() && pool.subnet().equals(subnet));
  }

  /** Forgets the creations that have expired, or whose networks are new in the engine's list. */
  void observe(List<EngineNetwork> listed) {
    for (EngineNetwork docker : listed) {
      if (docker.usesWeftIpam() && !docker.isMirror() && !listedIds.contains(docker.id())) {
        try {
          finishOne(pool -> docker.ranges().contains(pool.range()));
        } catch (IllegalArgumentException _) {
          // NetworkController reports a network whose ranges are unreadable.
        }
      }
    }
    listedIds = listed.stream().map(EngineNetwork::id).collect(Collectors.toSet());
    creations.removeIf(creation -> System.nanoTime() - creation.startNanos > EXPIRY.toNanos());
  }

  /**
   * Waits for the creations that have begun, and returns the engine's networks. If there is none to
   * wait for, returns an empty list without calling the engine.
   */
  List<EngineNetwork> await() throws IOException {
    List<Creation> begun = List.copyOf(creations);
    if (begun.isEmpty()) {
      return List.of();
    }
    while (true) {
      List<EngineNetwork> listed = engine.networks();
      observe(listed);
      if (Collections.disjoint(begun, creations)) {
        return listed;
      }
      try {
        Thread.sleep(POLL_INTERVAL);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while Docker was creating a network");
      }
    }
  }

  private void finishOne(Predicate<Pool> matches) {
    for (Creation creation : List.copyOf(creations)) {
      Pool pool = creation.pool;
      if (pool != null && matches.test(pool) && creations.remove(creation)) {
        return;
      }
    }
  }
}
