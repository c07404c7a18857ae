package io.weft.node.api.view;

/**
 * The running agent's internals, as text.
 *
 * @param config each effective setting except the labels, with its source
 * @param log the most recent entries
 */
public record DiagnosticsView(String config, String log, String metrics, String threads) {}
