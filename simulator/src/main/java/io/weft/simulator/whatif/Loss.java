package io.weft.simulator.whatif;

import java.util.List;
import java.util.stream.Stream;

/**
 * Hosts that lose power together.
 *
 * @param kind region, zone, relay or host
 * @param name a zone in a region is REGION/ZONE
 * @param similar hosts for which this one stands
 */
public record Loss(String kind, String name, List<String> hosts, List<String> similar) {
  /** The loss's display name, such as "zone eu/a". */
  public String title() {
    return kind + " " + name + (similar.isEmpty() ? "" : " (or " + similar.size() + " similar)");
  }

  /** Whether a selector is this loss's kind, its name, or KIND:NAME. A relay is also a host. */
  public boolean matches(String selector) {
    return selector.equals(name)
        || Stream.of(kind, kind.equals("relay") ? "host" : kind)
            .anyMatch(each -> selector.equals(each) || selector.equals(each + ":" + name));
  }
}
