package io.weft.node.resource.hosts;

import java.util.List;

public record ApprovalsView(List<ApprovalView> approvals) {}
