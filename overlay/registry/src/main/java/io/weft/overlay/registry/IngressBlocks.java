package io.weft.overlay.registry;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.IpBlock;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The distinct address blocks of a network's ingress rules. Immutable. */
public final class IngressBlocks {
  public static final IngressBlocks NONE =
      new IngressBlocks(PersistentMap.empty(), PersistentMap.empty());

  /** The blocks, keyed by their text: the CIDR, then a space and any exceptions. */
  private final PersistentMap<String, IpBlock> blocks;

  private final PersistentMap<String, Integer> uses;

  private IngressBlocks(
      PersistentMap<String, IpBlock> blocks, PersistentMap<String, Integer> uses) {
    this.blocks = blocks;
    this.uses = uses;
  }

  public Stream<IpBlock> containing(IpAddress address) {
    return IntStream.rangeClosed(0, address.isIpv6() ? 128 : 32)
        .mapToObj(
            length -> IpPrefix.subnet(new IpPrefix(address, length).base(), length).toString())
        .flatMap(cidr -> blocks.range(cidr, cidr + " " + Character.MAX_VALUE).values().stream())
        .filter(block -> block.contains(address));
  }

  public boolean sameBlocks(IngressBlocks other) {
    return blocks.equals(other.blocks);
  }

  /** {@code delta} is 1 for a policy that is added, and -1 for one that is removed. */
  IngressBlocks update(Policy policy, int delta) {
    IngressBlocks next = this;
    for (IpBlock block :
        policy.rules(PolicyDirection.INGRESS).stream().flatMap(Policy.Rule::blocks).toList()) {
      String key = block.toString();
      int count = next.uses.getOrDefault(key, 0) + delta;
      next =
          new IngressBlocks(
              next.blocks.with(key, count == 0 ? null : block),
              next.uses.with(key, count == 0 ? null : count));
    }
    return next;
  }
}
