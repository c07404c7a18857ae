package io.weft.node.api.view;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A change of this host's labels, which holds until the agent's next start.
 *
 * @param set those to add or replace; null: none
 * @param delete keys of those that go, before any is set; null: none
 */
public record LabelsRequest(
    @Nullable SortedMap<String, String> set, @Nullable List<String> delete) {}
