package io.weft.node.events;

import java.util.regex.Pattern;

/** The event types that report a failure. They are logged at WARN. */
public final class FailureEvents {
  private static final Pattern TYPES =
      Pattern.compile(
          ".*-(failed|refused|unhealthy|ejected|down|degraded|conflict|diverged|unenforced|expired|outdated|required"
              + "|not-saved|too-large|given-up|undone|disabled|disconnected|superseded|rolled-back|scan|finding|mended"
              + "|superseded|rolled-back|fallback|scan)");

  private FailureEvents() {}

  public static boolean includes(String type) {
    return TYPES.matcher(type).matches();
  }
}
