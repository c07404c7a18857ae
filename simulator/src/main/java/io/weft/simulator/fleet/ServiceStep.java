package io.weft.simulator.fleet;

/**
 * Something that the user's service sent, received or logged.
 *
 * @param host where it happened; 0 for the script
 * @param from the sender of a message that arrived; otherwise 0
 * @param kind such as {@code request} or {@code log}
 * @param name of the request, query or event
 */
public record ServiceStep(
    long atNanos, int host, int from, String kind, String name, String detail) {}
