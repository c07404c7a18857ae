package io.weft.node.api.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Load balancer settings. Values are as in {@code weft service create}, and null selects the
 * default.
 *
 * @param split such as {@code version=stable:90,canary:10}
 * @param maxConnections the most open connections from one client host to each backend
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
    @Nullable Long ejectMillis,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean preserveClient,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String split,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Integer maxConnections) {}
