package io.weft.node.resource.manifests;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Manifests to apply together.
 *
 * @param owner recorded on what they create; null for "default"
 * @param prune also removes what this owner created and no file declares
 * @param dryRun validates and compares only
 */
public record ApplyRequest(
    List<ManifestFile> files,
    @Nullable String owner,
    @Nullable Boolean prune,
    @Nullable Boolean dryRun) {}
