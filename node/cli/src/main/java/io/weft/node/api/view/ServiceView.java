package io.weft.node.api.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A service. Only a load-balanced one has the fields after {@code host}.
 *
 * @param network the network's name
 * @param host the ID of the address's current holder; null for none
 * @param backends as the responding host sees them
 * @param groups only for a service with a split
 */
public record ServiceView(
    String name,
    String network,
    String ip,
    @Nullable String host,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String ip6,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable BalancerView balancer,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<BackendView> backends,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<SplitGroupView> groups) {}
