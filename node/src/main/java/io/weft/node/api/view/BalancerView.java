package io.weft.node.api.view;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * How a service balances. Values are spelled as in {@code weft service create}, and null asks for
 * the default.
 */
public record BalancerView(
    SortedMap<String, String> selector,
    List<String> ports,
    @Nullable List<String> publish,
    @Nullable String algorithm,
    @Nullable String health,
    @Nullable Long healthIntervalMillis,
    @Nullable Long healthTimeoutMillis,
    @Nullable Integer maxFails,
    @Nullable Long ejectMillis) {}
