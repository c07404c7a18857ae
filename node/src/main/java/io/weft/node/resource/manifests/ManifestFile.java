package io.weft.node.resource.manifests;

/**
 * A manifest.
 *
 * @param name for error messages
 * @param text YAML or JSON
 */
public record ManifestFile(String name, String text) {}
