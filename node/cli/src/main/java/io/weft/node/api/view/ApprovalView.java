package io.weft.node.api.view;

/**
 * Something that a worker needs an admin's consent for.
 *
 * @param type {@code route} or {@code gateway}
 * @param value {@code NETWORK=CIDR}, or the region
 * @param state {@code pending} or {@code approved}
 */
public record ApprovalView(String host, String type, String value, String state) {}
