package io.weft.node.api.view;

import java.util.List;

/** What some resources match, and warnings about them, such as a selector that matches nothing. */
public record EffectsView(List<SelectorMatch> matches, List<String> warnings) {
  /**
   * How many endpoints in the cluster one selector or name matches.
   *
   * @param resource as "KIND NAME"
   * @param role select, from, to, split, target or name
   * @param partial whether more may match, by labels or records that have not reached this host
   */
  public record SelectorMatch(
      String resource, String role, String selector, int endpoints, boolean partial) {}
}
