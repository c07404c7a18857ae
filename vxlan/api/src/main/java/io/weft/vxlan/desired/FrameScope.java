package io.weft.vxlan.desired;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import java.net.InetAddress;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The frames that a worker's tunnel may deliver (INV-SEC-7, design/authorization.md).
 *
 * @param networks by VNI; all others are closed
 */
public record FrameScope(SortedMap<Integer, Sources> networks) {
  public static final FrameScope NOTHING = new FrameScope(new TreeMap<>());

  /** The source addresses in one network. Each MAC also grants its IPv6 link-local address. */
  public record Sources(List<MacAddress> macs, List<IpPrefix> prefixes) {
    public Sources {
      macs = macs.stream().sorted().distinct().toList();
      prefixes = prefixes.stream().sorted().distinct().toList();
    }

    private Sources withMacsOf(@Nullable Sources other) {
      return other == null
          ? this
          : new Sources(Stream.concat(macs.stream(), other.macs.stream()).toList(), prefixes);
    }
  }

  public FrameScope {
    networks = Collections.unmodifiableSortedMap(new TreeMap<>(networks));
  }

  /**
   * The scope of a peer that is not {@link Settled} after a restart; null is unrestricted. Prefixes
   * come from the saved registry, but MACs return only with gossip (INV-NET-4). A restriction is
   * never lifted early, as the inherited keys may be those of another host at that address.
   */
  public static @Nullable FrameScope inherit(
      @Nullable FrameScope former, @Nullable FrameScope planned) {
    if (former == null || planned == null) {
      return planned == null ? former : planned;
    }
    SortedMap<Integer, Sources> merged = new TreeMap<>(planned.networks);
    merged.replaceAll((vni, sources) -> sources.withMacsOf(former.networks.get(vni)));
    return new FrameScope(merged);
  }

  /** A copy of this scope that also admits the tunnel's own probes. */
  public FrameScope withProbesOf(DesiredTunnel tunnel) {
    SortedMap<Integer, Sources> all = new TreeMap<>(networks);
    all.put(DesiredNetwork.PROBE_VNI, new Sources(ProbeMacs.inbound(tunnel), List.of()));
    return new FrameScope(all);
  }

  /** Whether an IP packet with these source addresses passes. */
  public boolean admits(int vni, MacAddress mac, InetAddress ip) {
    Sources sources = networks.get(vni);
    return sources != null
        && sources.macs.contains(mac)
        && (sources.prefixes.stream().anyMatch(prefix -> prefix.contains(IpAddress.of(ip)))
            || sources.macs.stream().anyMatch(own -> own.linkLocal().equals(ip)));
  }
}
