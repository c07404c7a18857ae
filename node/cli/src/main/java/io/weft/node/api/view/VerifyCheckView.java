package io.weft.node.api.view;

import org.jspecify.annotations.Nullable;

/**
 * One check on a host or between two.
 *
 * @param result ok, failed, or skipped because a check that it relies on failed
 * @param from the name of the host that ran it
 * @param to the name of the destination's host, for checks of traffic
 * @param hint the remedy, for a failure
 */
public record VerifyCheckView(
    String name,
    String result,
    String from,
    @Nullable String to,
    String detail,
    @Nullable String hint) {
  public static final String OK = "ok";
  public static final String FAILED = "failed";
  public static final String SKIPPED = "skipped";
}
