package io.weft.overlay.policy;

import com.google.common.collect.ImmutableRangeSet;
import com.google.common.collect.Range;
import io.weft.vxlan.desired.PortRange;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set of the ports of all protocols. ICMP counts as one port, and so do all unnamed
 * protocols together.
 */
public record Ports(ImmutableRangeSet<Integer> numbers) {
  private static final int SPAN = 1 << 17;
  private static final List<PortRange.Protocol> PROTOCOLS = List.of(PortRange.Protocol.values());
  private static final int UNNAMED = PROTOCOLS.size() * SPAN;

  public static final Ports NONE = new Ports(ImmutableRangeSet.of());
  public static final Ports ALL =
      of(Stream.of("tcp/1-65535", "udp/1-65535", "sctp/1-65535", "icmp")
              .map(PortRange::parse)
              .toList())
          .union(new Ports(ImmutableRangeSet.of(range(null))));
  public static final Ports DNS = of(List.of(PortRange.parse("udp/53"), PortRange.parse("tcp/53")));

  public static Ports of(Collection<PortRange> ranges) {
    return new Ports(ImmutableRangeSet.unionOf(ranges.stream().map(Ports::range).toList()));
  }

  private static Range<Integer> range(@Nullable PortRange port) {
    if (port == null) {
      return Range.closedOpen(UNNAMED, UNNAMED + 1);
    }
    int base = PROTOCOLS.indexOf(port.protocol()) * SPAN;
    return Range.closedOpen(base + port.first(), base + port.last() + 1);
  }

  /** {@code port} is null for a protocol that rules cannot name. */
  public boolean contains(@Nullable PortRange port) {
    return numbers.encloses(range(port));
  }

  public boolean isEmpty() {
    return numbers.isEmpty();
  }

  public Ports union(Ports other) {
    return isEmpty() ? other : other.isEmpty() ? this : new Ports(numbers.union(other.numbers));
  }

  public Ports intersection(Ports other) {
    if (isEmpty() || other.equals(ALL)) {
      return this;
    }
    return other.isEmpty() || equals(ALL) ? other : new Ports(numbers.intersection(other.numbers));
  }

  public Ports without(Ports other) {
    return new Ports(numbers.difference(other.numbers));
  }

  /** The ranges of the protocols that rules can name. */
  public List<PortRange> ranges() {
    return numbers.asRanges().stream()
        .filter(range -> range.lowerEndpoint() < UNNAMED)
        .map(range ->
            new PortRange(
                PROTOCOLS.get(range.lowerEndpoint() / SPAN),
                range.lowerEndpoint() % SPAN,
                (range.upperEndpoint() - 1) % SPAN))
        .toList();
  }

  /** The ranges as rules write them, or just "all". */
  public List<String> texts() {
    return equals(ALL)
        ? List.of("all")
        : Stream.concat(
                ranges().stream().map(PortRange::toString),
                contains(null) ? Stream.of("other protocols") : Stream.of())
            .toList();
  }
}
