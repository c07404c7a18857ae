package io.weft.vxlan.desired;

import java.util.List;
import java.util.Optional;

/**
 * What one endpoint of this host takes.
 *
 * @param netns path of the network namespace that it was put into
 * @param revision of the policies that this follows from; later ones have a higher one, and under
 *     one revision only the sources of {@code allowed} change
 * @param allowed all that it takes beside replies; absent where it is open
 * @param egress the same for what it sends, with destinations in place of sources
 */
public record PortFilter(
    LocalPort port,
    String netns,
    long revision,
    Optional<List<Allowance>> allowed,
    Optional<List<Allowance>> egress) {
  /** Copies the list. */
  public PortFilter {
    allowed = allowed.map(List::copyOf);
    egress = egress.map(List::copyOf);
  }

  /** One that leaves egress open. */
  public PortFilter(
      LocalPort port, String netns, long revision, Optional<List<Allowance>> allowed) {
    this(port, netns, revision, allowed, Optional.empty());
  }

  /** Whether it filters neither direction. */
  public boolean isOpen() {
    return allowed.isEmpty() && egress.isEmpty();
  }

  /** One that passes only replies, and gives way to any policy. */
  public static PortFilter closed(LocalPort port, String netns) {
    return new PortFilter(port, netns, 0, Optional.of(List.of()), Optional.of(List.of()));
  }
}
