package io.weft.node.api.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Manifests to apply together.
 *
 * @param owner recorded on what they create; null for "default"
 * @param prune also removes what this owner manages and no file declares
 * @param dryRun validates and compares only
 * @param adopt gives this owner the declared resources that have none
 */
public record ApplyRequest(
    List<ManifestFile> files,
    @Nullable String owner,
    @Nullable Boolean prune,
    @Nullable Boolean dryRun,
    // The route refuses nulls.
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean adopt) {}
