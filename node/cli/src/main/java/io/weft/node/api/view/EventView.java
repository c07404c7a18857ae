package io.weft.node.api.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/**
 * An event of the ordered stream.
 *
 * @param index a sequence number that restarts with the agent
 * @param time ISO 8601
 * @param type such as "member-joined" or "tunnel-up"
 * @param user present only for a "user-event"
 */
public record EventView(
    long index,
    String time,
    String type,
    String subject,
    String cause,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable UserEventView user) {}
