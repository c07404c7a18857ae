package io.weft.overlay.registry;

/**
 * The labels by which Compose recognizes a network as its own and as unchanged. Other hosts put
 * them on their copies of the network.
 *
 * @param project the Compose project that created the network, or empty
 * @param hash Compose's digest of the network's definition; empty if a copy would differ from it
 */
public record ComposeOrigin(String project, String hash) {
  public static final ComposeOrigin NONE = new ComposeOrigin("", "");

  /** Whether the registry accepts these labels. */
  public boolean isValid() {
    return project.matches("[A-Za-z0-9._-]{0,255}") && hash.matches("[0-9a-f]{0,128}");
  }

  public ComposeOrigin withoutHash() {
    return new ComposeOrigin(project, "");
  }
}
