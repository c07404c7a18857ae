package io.weft.lab;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * The share of a lab's faults that one router applies. The wire cannot tell the hosts behind a NAT
 * apart, so their NAT drops their packets.
 *
 * @param local cuts between hosts of this router
 * @param remote cuts between one of its hosts and a public address
 * @param lossPercent by host
 */
record RouterFaults(
    SortedSet<Direction> local, List<RemoteCut> remote, SortedMap<Integer, Double> lossPercent) {
  record RemoteCut(int host, InetAddress address, boolean outbound) {}

  private RouterFaults() {
    this(new TreeSet<>(), new ArrayList<>(), new TreeMap<>());
  }

  /** Divides the faults among all routers that have hosts. */
  static Map<LabState.Namespace, RouterFaults> of(LabState state) {
    Map<LabState.Namespace, RouterFaults> routers = new LinkedHashMap<>();
    IntFunction<RouterFaults> at =
        host -> routers.computeIfAbsent(state.router(host), _ -> new RouterFaults());
    state.hosts().forEach(host -> routers.put(state.router(host.host()), new RouterFaults()));
    state.lossPercent().forEach((host, percent) -> at.apply(host).lossPercent.put(host, percent));
    Set<Direction> cuts = Set.copyOf(state.cuts());
    for (Direction cut : state.cuts()) {
      int from = cut.from();
      int to = cut.to();
      if (state.router(from).equals(state.router(to))) {
        at.apply(from).local.add(cut);
      } else if (state.nat(from).isPresent()
          && site(state, to).allMatch(other -> cuts.contains(new Direction(from, other)))) {
        at.apply(from).remote.add(new RemoteCut(from, publicAddress(state, to), true));
      } else if (site(state, from).allMatch(other -> cuts.contains(new Direction(other, to)))) {
        at.apply(to).remote.add(new RemoteCut(to, publicAddress(state, from), false));
      } else {
        throw new ApiException(
            ErrorKind.USAGE,
            "cannot cut host %d from host %d, because both share their NAT: keep the hosts of one of these NATs in the same groups"
                .formatted(from, to));
      }
    }
    return routers;
  }

  private static Stream<Integer> site(LabState state, int host) {
    return state.nat(host).map(nat -> nat.options().hosts()).orElse(List.of(host)).stream();
  }

  private static InetAddress publicAddress(LabState state, int host) {
    return InetAddress.ofLiteral(
        state.nat(host).map(LabState.Nat::address).orElse(state.host(host).address()));
  }
}
