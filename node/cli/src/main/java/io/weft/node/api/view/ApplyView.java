package io.weft.node.api.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes that applying a manifest made, or would make.
 *
 * @param unmanaged the resources on its networks that stay without an owner, as "KIND NAME"
 * @param effects what the declared resources match
 */
public record ApplyView(
    List<ResourceChange> changes,
    int unchanged,
    List<String> warnings,
    @Nullable List<String> unmanaged,
    @Nullable EffectsView effects) {
  /**
   * A change to one resource.
   *
   * @param action create, update, adopt or remove
   * @param before its YAML; empty if it is created
   * @param after empty if it is removed
   */
  public record ResourceChange(
      String kind, String name, String action, String before, String after) {}
}
