package io.weft.node.api.view;

/**
 * A change of a tunnel's path.
 *
 * @param from the previous state, such as {@code esp} or {@code relayed}
 * @param path describes the new path, such as {@code via host2}
 */
public record TransitionView(String time, String from, String to, String path, String reason) {}
