package io.weft.node.api.view;

import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * How this host enforces policy.
 *
 * @param mode where the rules are: host or endpoint
 * @param weakness what the kernel cannot guarantee, if anything
 * @param unenforced endpoints whose rules could not be updated
 * @param denied packets by policy, since the rules were installed
 * @param spoofed frames that failed a source check
 */
public record PolicyStatusView(
    String mode,
    @Nullable String weakness,
    int unenforced,
    SortedMap<String, Long> denied,
    long spoofed) {}
