package io.weft.vxlan.driver;

import io.weft.vxlan.esp.AeadProvider;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.user.CryptoLadder;
import io.weft.vxlan.xfrm.LinuxXfrm;
import io.weft.vxlan.xfrm.Xfrm;
import io.weft.vxlan.xfrm.XfrmProbe;

/**
 * Determines which driver this host can run. It detects kernel ESP by adding and deleting an XFRM
 * state, since a kernel without ESP would accept a policy and then drop all packets.
 */
public final class DriverProbe {
  /**
   * The choice.
   *
   * @param kind the driver to open
   * @param why a one-line explanation
   */
  public record Result(DriverKind kind, String why) {}

  private DriverProbe() {}

  /**
   * Probes the calling thread's network namespace; changes nothing.
   *
   * @throws DriverUnavailableException when {@code kernel} was asked for and is not there
   */
  public static Result choose(DataPlaneConfig config) {
    return switch (config.driver()) {
      case CLEAR -> new Result(DriverKind.CLEAR, "clear was requested: NO ENCRYPTION");
      case USER -> new Result(DriverKind.USER, "user was requested");
      case KERNEL -> {
        XfrmProbe.Result found = probe(config);
        if (!found.usable()) {
          throw new DriverUnavailableException(
              "the driver 'kernel' is not available: " + found.reason() + "; use 'auto' or 'user'");
        }
        yield new Result(DriverKind.KERNEL, "kernel was requested: " + found.reason());
      }
      case AUTO -> {
        XfrmProbe.Result found = probe(config);
        yield found.usable()
            ? KernelFeatures.missing(config)
                .map(feature -> "the kernel lacks " + feature)
                .or(() ->
                    LowPorts.unprivileged()
                        .map(cause -> cause + ", so users could forge the kernel's frames"))
                .map(reason -> new Result(DriverKind.USER, reason))
                .orElse(new Result(DriverKind.KERNEL, found.reason()))
            : new Result(DriverKind.USER, "no kernel ESP with AES-GCM");
      }
    };
  }

  /**
   * The AES-GCM implementation for the {@code user} driver.
   *
   * @throws DriverUnavailableException if the requested one is unavailable
   */
  public static AeadProvider crypto(DataPlaneConfig config) {
    String wanted = config.tuning().crypto();
    return CryptoLadder.choose(wanted)
        .orElseThrow(() ->
            new DriverUnavailableException(
                "esp.crypto is '"
                    + wanted
                    + "', which is not available: install its library (libssl3, or on x86 with AVX2"
                    + " libipsec-mb2 or -mb1), or use 'auto'"));
  }

  private static XfrmProbe.Result probe(DataPlaneConfig config) {
    try (Xfrm xfrm = LinuxXfrm.open()) {
      return XfrmProbe.probe(xfrm, config.vxlanPort());
    } catch (KernelException e) {
      if (e.kind() == KernelException.Kind.NOT_PERMITTED) {
        throw e;
      }
      // No XFRM at all in this kernel.
      return new XfrmProbe.Result(false, String.valueOf(e.getMessage()));
    }
  }
}
