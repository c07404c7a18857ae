package io.weft.node.api.view;

import java.util.List;
import java.util.SortedMap;

/**
 * A network policy, as it is applied and as it is listed.
 *
 * @param network its name
 * @param select the labels that an endpoint must all have; with none, every endpoint is selected
 * @param allow what they take beside replies
 */
public record PolicyView(
    String name, String network, SortedMap<String, String> select, List<PolicyRuleView> allow) {}
