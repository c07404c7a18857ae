package io.weft.lab;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A lab's state between commands, saved as JSON.
 *
 * @param complete false while it is being built
 * @param wire the router's namespace
 * @param cutOnly the protocol that cuts drop; null for all
 * @param lossPercent by host, in each direction
 */
public record LabState(
    String name,
    String driver,
    int underlayMtu,
    boolean complete,
    @Nullable Namespace wire,
    List<Host> hosts,
    List<Direction> cuts,
    @Nullable WireProtocol cutOnly,
    SortedMap<Integer, Double> lossPercent,
    List<Nat> nats) {

  /** The state file of an older build has no NATs. */
  public LabState {
    nats = Objects.requireNonNullElse(nats, List.of());
  }

  /**
   * A NAT in front of some hosts.
   *
   * @param address its public address
   * @param outer the router on the wire
   * @param inner the router of the hosts; the same unless the NAT is double
   */
  public record Nat(NatOptions options, String address, Namespace outer, Namespace inner) {}

  /** Namespace paths, kept alive by {@code holder}; {@code userns} is null for the initial one. */
  public record Namespace(ProcessRef holder, String netns, @Nullable String userns) {
    /** Opens the namespace; fails if its holder has exited. */
    NetworkNamespace open() {
      if (holder.condition() == ProcessRef.Condition.GONE) {
        throw new ApiException(
            ErrorKind.REFUSED,
            "the process holding namespace "
                + netns
                + " has exited: run 'weft lab down', then 'weft lab up'");
      }
      return NetworkNamespace.open(Path.of(netns));
    }
  }

  /** A host, numbered from 1; {@code agent} is null before its first start. */
  public record Host(
      int host, Namespace namespace, @Nullable ProcessRef agent, String address, String socket) {
    Host withAgent(@Nullable ProcessRef next) {
      return new Host(host, namespace, next, address, socket);
    }

    Host withAddress(String next) {
      return new Host(host, namespace, agent, next, socket);
    }
  }

  Host host(int number) {
    if (number < 1 || number > hosts.size()) {
      throw new ApiException(
          ErrorKind.USAGE, "there is no host " + number + ": hosts are 1.." + hosts.size());
    }
    return hosts.get(number - 1);
  }

  /** A host's agent, possibly frozen; fails if it has exited. */
  ProcessRef runningAgent(int number) {
    ProcessRef agent = host(number).agent();
    if (agent == null || agent.condition() == ProcessRef.Condition.GONE) {
      throw new ApiException(
          ErrorKind.NOT_FOUND_OR_FALSE,
          "the agent of host %d is dead: start it with 'weft lab start %d'"
              .formatted(number, number));
    }
    return agent;
  }

  LabState with(List<Host> nextHosts, boolean nextComplete) {
    return new LabState(
        name,
        driver,
        underlayMtu,
        nextComplete,
        wire,
        List.copyOf(nextHosts),
        cuts,
        cutOnly,
        lossPercent,
        nats);
  }

  LabState with(Host changed) {
    List<Host> all = new ArrayList<>(hosts);
    all.set(changed.host() - 1, changed);
    return with(all, complete);
  }

  LabState withCuts(List<Direction> nextCuts, @Nullable WireProtocol only) {
    return new LabState(
        name,
        driver,
        underlayMtu,
        complete,
        wire,
        hosts,
        List.copyOf(nextCuts),
        only,
        lossPercent,
        nats);
  }

  LabState withLoss(SortedMap<Integer, Double> nextLoss) {
    return new LabState(
        name, driver, underlayMtu, complete, wire, hosts, cuts, cutOnly, nextLoss, nats);
  }

  /** Adds or replaces a NAT. */
  LabState withNat(Nat nat) {
    List<Nat> all = new ArrayList<>(nats);
    all.removeIf(other -> other.options().equals(nat.options()));
    all.add(nat);
    return new LabState(
        name, driver, underlayMtu, complete, wire, hosts, cuts, cutOnly, lossPercent, all);
  }

  Optional<Nat> nat(int host) {
    return nats.stream().filter(nat -> nat.options().hosts().contains(host)).findFirst();
  }

  /** The router that a host is connected to. */
  Namespace router(int host) {
    return nat(host).map(Nat::inner).orElse(Objects.requireNonNull(wire));
  }
}
