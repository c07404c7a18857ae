package io.weft.node.events;

import java.util.List;

/** The event types that report a failure. They are logged at WARN. */
public final class FailureEvents {
  private static final List<String> SUFFIXES =
      List.of(
          "-failed",
          "-refused",
          "-unhealthy",
          "-ejected",
          "-down",
          "-degraded",
          "-conflict",
          "-diverged",
          "-unenforced",
          "-expired",
          "-outdated",
          "-required",
          "-not-saved",
          "-too-large",
          "-given-up",
          "-undone",
          "-disabled",
          "-disconnected",
          "-superseded",
          "-rolled-back",
          "-scan",
          "-finding",
          "-mended",
          "-fallback");

  private FailureEvents() {}

  public static boolean includes(String type) {
    for (String suffix : SUFFIXES) {
      if (type.endsWith(suffix)) {
        return true;
      }
    }
    return false;
  }
}
