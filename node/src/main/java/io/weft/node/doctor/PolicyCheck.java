package io.weft.node.doctor;

import io.weft.hostnet.policy.KernelSupport;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.netns.NetworkNamespace;

/** Reports how strongly this kernel can enforce policy. */
final class PolicyCheck {
  private static final String NAME = "policy";

  private PolicyCheck() {}

  static Check examine() {
    try (NetworkNamespace scratch = NetworkNamespace.createPrivate()) {
      return scratch
          .call(KernelSupport::probe)
          .weakness()
          .map(weak -> Check.warn(NAME, weak.detail(), weak.remedy()))
          .orElse(Check.ok(NAME, "enforced on the host, with source checks"));
    } catch (LibcException | MissingCapabilityException e) {
      return Check.warn(NAME, "not checked: " + e.getMessage(), "run 'weft doctor' as root");
    }
  }
}
