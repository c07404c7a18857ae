package io.weft.node.api.view;

/**
 * A manifest.
 *
 * @param name for error messages
 * @param text YAML or JSON
 */
public record ManifestFile(String name, String text) {}
