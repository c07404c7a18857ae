package io.weft.vxlan.detached;

import io.weft.linux.ffi.NativeHeap;
import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.esp.AeadProvider;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.user.CryptoLadder;
import io.weft.vxlan.user.EncryptorSettings;
import io.weft.vxlan.user.Tuning;
import io.weft.vxlan.user.WarmUp;
import java.net.InetAddress;

/** Does what a starting encryptor does, so that the JVM can cache its classes. */
public final class EncryptorTraining {
  private EncryptorTraining() {}

  /** Pass any argument if this process has its own network namespace. */
  public static void main(String[] args) {
    NativeHeap.keepLittle();
    AeadProvider crypto = CryptoLadder.choose(Tuning.FASTEST).orElseThrow();
    if (args.length > 0) {
      InetAddress local = InetAddress.ofLiteral("192.0.2.1");
      try (LinuxKernel kernel = LinuxKernel.open()) {
        kernel.change(new KernelChange.PutAddress("lo", IpPrefix.host(local)));
        Succession.dryRun(new EncryptorSettings(local, 0, 1, Tuning.DEFAULT), crypto);
        int _ = WarmUp.run(crypto);
      } catch (RuntimeException e) {
        System.err.println("training is incomplete: " + e);
      }
    }
  }
}
