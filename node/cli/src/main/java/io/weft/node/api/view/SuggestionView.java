package io.weft.node.api.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Policies that allow only the observed flows.
 *
 * @param gaps why flows may be missing; empty if nothing was missed
 * @param notes what to review before applying the policies
 * @param domains true if domain rules were requested
 */
public record SuggestionView(
    List<PolicyView> policies,
    List<String> gaps,
    List<String> notes,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Boolean domains) {}
