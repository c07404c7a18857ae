package io.weft.runtimes.docker.containers;

import io.weft.linux.ip.IpAddress;
import io.weft.node.api.ApiException;
import io.weft.overlay.endpoint.AddressClaim;
import io.weft.overlay.endpoint.Claimant;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.registry.Network;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.engine.Engine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.slf4j.LoggerFactory;

/**
 * Works out whether an address request, which names no container, is for one that had an address
 * before. Containers that start at the same moment can be mistaken for each other. Thread-safe.
 */
public record ReturningContainers(
    ControlPlane control,
    Engine engine,
    EngineFollower follower,
    ClaimTracker tracker,
    BooleanSupplier engineReady) {
  private static final int LIST_MILLIS = 3_000;

  /** An inspection that takes this long is waiting for the container's lock. */
  private static final int LOCKED_MILLIS = 300;

  private record Candidate(IpAddress address, Claimant container, boolean replacement) {}

  /** The former addresses of the containers that are connecting now, most likely first. */
  public List<IpAddress> formerAddresses(Network network, boolean ipv6) throws IOException {
    if (control.endpoints(local -> local.idleClaims(network.id())).isEmpty()) {
      return List.of();
    }
    boolean booted = engineReady.getAsBoolean() || engine.hasClients();
    if (booted) {
      try {
        follower.catchUp();
      } catch (IOException | ApiException e) {
        LoggerFactory.getLogger(ReturningContainers.class)
            .warn("event=docker-claims-stale cause=\"{}\"", e.getMessage());
      }
    }
    Set<String> pending = tracker.pending();
    List<Candidate> candidates = candidates(network, ipv6);
    if (candidates.isEmpty()) {
      return List.of();
    }
    StartOrder order = new StartOrder(engine);
    candidates.removeIf(c -> order.covers(c.container()) && !order.isMounted(c.container()));
    if (booted) {
      candidates = connecting(candidates, order, pending);
    }
    return candidates.stream()
        .sorted(Comparator.comparing(Candidate::container, order.furthestFirst()))
        .map(Candidate::address)
        .toList();
  }

  private List<Candidate> candidates(Network network, boolean ipv6) {
    List<Candidate> candidates = new ArrayList<>();
    for (AddressClaim claim : control.endpoints(local -> local.idleClaims(network.id()))) {
      Claimant heir = tracker.heir(claim);
      if (heir != null
          && heir.runtime() == Owner.Kind.DOCKER
          && !heir.fixed()
          && claim.address().isIpv6() == ipv6) {
        candidates.add(new Candidate(claim.address(), heir, claim.claimant().isRemoved()));
      }
    }
    return candidates;
  }

  private List<Candidate> connecting(List<Candidate> all, StartOrder order, Set<String> pending) {
    // A container that is still stopping, or was disconnected, is mounted too. One with a pending
    // claim may have taken the requester's address, and left its own in exchange.
    Set<String> mountedToStart =
        notRunning(
            all.stream()
                .filter(c -> !c.replacement() && order.isMounted(c.container()))
                .map(c -> c.container().id())
                .toList());
    List<Candidate> starting =
        all.stream()
            .filter(c ->
                c.replacement()
                    || mountedToStart.contains(c.container().id())
                    || pending.contains(c.container().id()))
            .toList();
    return !starting.isEmpty() || tracker.expectsNewContainer()
        ? starting
        : all.stream().filter(c -> isLocked(c.container())).limit(1).toList();
  }

  private Set<String> notRunning(List<String> ids) {
    try {
      return ids.isEmpty() ? Set.of() : engine.notRunning(ids, LIST_MILLIS);
    } catch (IOException | ApiException _) {
      return Set.copyOf(ids);
    }
  }

  /** Whether the engine holds the container's lock, as it does while connecting it to a network. */
  private boolean isLocked(Claimant container) {
    try {
      engine.inspect(container.id(), LOCKED_MILLIS);
      return false;
    } catch (IOException | ApiException e) {
      return e instanceof IOException;
    }
  }
}
