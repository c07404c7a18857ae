package io.weft.node.resource.flows;

import io.weft.node.api.view.PolicyView;
import java.util.List;

/**
 * Policies that allow only the observed flows.
 *
 * @param gaps why flows may be missing; empty if nothing was missed
 * @param notes what to review before applying the policies
 */
public record SuggestionView(List<PolicyView> policies, List<String> gaps, List<String> notes) {}
