package io.weft.node.resource.manifests;

import java.util.List;

/** What an apply changed, or would change. */
public record ApplyView(List<ResourceChange> changes, int unchanged, List<String> warnings) {
  /**
   * A change to one resource.
   *
   * @param action create, update or remove
   * @param before its YAML; empty if it is created
   * @param after empty if it is removed
   */
  public record ResourceChange(
      String kind, String name, String action, String before, String after) {}
}
