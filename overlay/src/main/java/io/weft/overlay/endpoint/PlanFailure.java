package io.weft.overlay.endpoint;

import org.jspecify.annotations.Nullable;

/**
 * A part of a plan that the data plane could not apply.
 *
 * @param device the device that it is about; null when it is about the plan as a whole
 * @param text a one-line message for operators
 */
public record PlanFailure(@Nullable String device, String text) {}
