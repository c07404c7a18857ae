package io.weft.overlay.registry;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpPrefix;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An immutable index of networks by their subnets, no two of which overlap. */
public record Subnets(PersistentMap<IpPrefix, Network> networks) {
  public static final Subnets NONE = new Subnets(PersistentMap.empty());

  public Subnets with(Network network) {
    return put(network, network);
  }

  public Subnets without(Network network) {
    return put(network, null);
  }

  private Subnets put(Network network, @Nullable Network value) {
    PersistentMap<IpPrefix, Network> next = networks;
    for (IpPrefix subnet : network.subnets()) {
      next = next.with(subnet, value);
    }
    return new Subnets(next);
  }

  /** The networks that overlap the block, highest subnet first. Each takes logarithmic time. */
  public Stream<Network> overlapping(IpPrefix block) {
    IpPrefix end = new IpPrefix(block.last(), block.last().bits());
    return Stream.iterate(
            networks.lowerKey(end),
            subnet -> subnet != null && subnet.overlaps(block),
            networks::lowerKey)
        .map(subnet -> Objects.requireNonNull(networks.get(subnet)));
  }
}
