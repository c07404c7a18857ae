package io.weft.vxlan.driver;

import io.weft.linux.ip.MacAddress;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.VxlanFactory;
import io.weft.vxlan.kernel.VxlanSpec;
import io.weft.vxlan.user.Encryptor;

/** Creates the bridge ports that lead to the encryptor. */
record EncryptorDevices(
    Encryptor encryptor, FdbSync fdb, Kernel inside, NetworkNamespace hostNamespace)
    implements VxlanFactory {
  @Override
  public void create(Kernel host, VxlanSpec spec) {
    fdb.invalidate(spec.vni());
    inside.createVxlan(spec);
    try {
      inside.moveToNamespace(spec.name(), hostNamespace.fd());
    } catch (KernelException e) {
      inside.change(new KernelChange.DeleteLink(spec.name()));
      throw e;
    }
  }

  @Override
  public void createTap(Kernel host, KernelChange.CreateTap tap) {
    String name = DeviceNames.vxlan(tap.vni());
    LinkState vxlan =
        host.link(name)
            .filter(LinkState::isTunnelPort)
            .orElseThrow(
                () -> new KernelException(KernelException.Kind.NOT_FOUND, name + " is missing"));
    encryptor.openPort(tap.vni(), tap.queue(), vxlan.index());
    // udev's MACAddressPolicy replaces a MAC that the kernel generated.
    host.change(new KernelChange.SetMac(tap.device(), MacAddress.random()));
  }
}
