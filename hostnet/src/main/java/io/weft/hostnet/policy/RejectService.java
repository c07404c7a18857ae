package io.weft.hostnet.policy;

import io.weft.linux.ffi.LibcException;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.FilterPolicy;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs a {@link Rejector} while a policy needs one, and reports a host that can only drop. */
final class RejectService {
  private @Nullable Rejector rejector;
  private volatile KernelSupport.@Nullable Weakness weakness;

  synchronized void update(DesiredPolicy desired, KernelSupport kernel, boolean hostSide) {
    if (desired.networks().stream()
        .flatMap(n -> n.policies().stream())
        .noneMatch(FilterPolicy::reject)) {
      stop();
      weakness = null;
    } else if (!hostSide) {
      weakness =
          kernel.reset()
              ? null
              : drops(
                  "the kernel cannot send resets", "load nft_reject_inet, then restart the agent");
    } else if (!kernel.flowLog()) {
      weakness = drops("the kernel lacks NFLOG", KernelSupport.LOAD_NFLOG);
    } else if (rejector == null) {
      try {
        rejector = new Rejector();
        weakness = null;
      } catch (LibcException | IllegalStateException e) {
        weakness =
            drops(
                String.valueOf(e.getMessage()),
                "give the agent CAP_NET_RAW, and stop other readers of NFLOG group "
                    + Rejector.GROUP);
      }
    }
  }

  private static KernelSupport.Weakness drops(String cause, String remedy) {
    return new KernelSupport.Weakness(
        "denied connections are dropped instead of rejected: " + cause, remedy);
  }

  /** Combines this service's weakness, if any, with another. */
  Optional<KernelSupport.Weakness> addTo(Optional<KernelSupport.Weakness> other) {
    return Stream.concat(other.stream(), Stream.ofNullable(weakness))
        .reduce(KernelSupport.Weakness::and);
  }

  synchronized void stop() {
    if (rejector != null) {
      rejector.close();
      rejector = null;
    }
  }
}
