package io.weft.node.api.view;

import java.util.List;

/** The checks from one party to another. They end with the first that failed. */
public record ExplainView(String from, String to, boolean ok, List<StepView> steps) {}
