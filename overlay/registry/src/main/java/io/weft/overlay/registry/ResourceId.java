package io.weft.overlay.registry;

import java.util.Locale;

/** Identifies something that a manifest can declare. */
public record ResourceId(Kind kind, String name) implements Comparable<ResourceId> {
  /** The owner of the services that labels define. No manifest can take this name. */
  public static final String LABELS = ":labels";

  /** A resource type. Snapshots store the constants by name. */
  public enum Kind {
    NETWORK,
    SERVICE,
    POLICY,
    ROUTE,
    DNS,
    IDENTITY;

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static ResourceId network(String name) {
    return new ResourceId(Kind.NETWORK, name);
  }

  public static ResourceId service(String name) {
    return new ResourceId(Kind.SERVICE, name);
  }

  /** The ID of a policy, which does not depend on its format. */
  public static ResourceId of(Policy policy) {
    return new ResourceId(Kind.POLICY, policy.network() + "/" + policy.name());
  }

  @Override
  public int compareTo(ResourceId other) {
    return kind == other.kind ? name.compareTo(other.name) : kind.compareTo(other.kind);
  }

  @Override
  public String toString() {
    return kind.text() + " " + name;
  }
}
