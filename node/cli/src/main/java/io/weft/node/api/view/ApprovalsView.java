package io.weft.node.api.view;

import java.util.List;

public record ApprovalsView(List<ApprovalView> approvals) {}
