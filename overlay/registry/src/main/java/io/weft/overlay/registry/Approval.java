package io.weft.overlay.registry;

import io.weft.linux.ip.IpPrefix;

/** Something that a worker may do only with an admin's consent. */
public sealed interface Approval {
  int MAX_PER_HOST = 128;

  /** The option of {@code weft node approve} that grants it. */
  String option();

  /** Lets a worker advertise subnets within the prefix into a network, and send from them. */
  record Route(String network, IpPrefix subnet) implements Approval {
    @Override
    public String option() {
      return "--route " + network + "=" + subnet;
    }
  }

  /** Lets a worker be a gateway of this region. */
  record Gateway(String region) implements Approval {
    @Override
    public String option() {
      return "--gateway " + region;
    }
  }
}
