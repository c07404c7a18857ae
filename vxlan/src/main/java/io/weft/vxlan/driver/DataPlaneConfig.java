package io.weft.vxlan.driver;

import io.weft.vxlan.user.EncryptorSettings;
import io.weft.vxlan.user.Tuning;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/**
 * The settings for opening a data plane.
 *
 * @param driver which driver to take
 * @param local this host's address on the underlay: also its VTEP address; not a wildcard
 * @param espUdpPort UDP port for ESP in UDP (RFC 3948), 1..65535
 * @param vxlanPort UDP port of the VXLAN devices, 1..65535
 * @param tuning of the {@code user} driver
 * @param advertised the address by which peers and desired states know this host: {@code local},
 *     except behind a NAT
 * @param encryptorFolder if set, the {@code user} driver encrypts in a separate process, which
 *     creates this directory for its socket and outlives the agent
 */
public record DataPlaneConfig(
    DriverChoice driver,
    InetAddress local,
    int espUdpPort,
    int vxlanPort,
    Tuning tuning,
    InetAddress advertised,
    Optional<Path> encryptorFolder) {
  /** Weft's own port for ESP in UDP. */
  public static final int DEFAULT_ESP_UDP_PORT = 7942;

  /** Weft's own port for VXLAN. */
  public static final int DEFAULT_VXLAN_PORT = 7943;

  public DataPlaneConfig {
    Objects.requireNonNull(driver);
    if (local.isAnyLocalAddress() || local.isMulticastAddress()) {
      throw new IllegalArgumentException(
          "the underlay address must be one of this host's own, not " + local.getHostAddress());
    }
    checkPort("espUdpPort", espUdpPort);
    checkPort("vxlanPort", vxlanPort);
    if (espUdpPort == vxlanPort) {
      throw new IllegalArgumentException(
          "espUdpPort and vxlanPort must differ, both are " + espUdpPort);
    }
  }

  /** Creates a configuration with the default tuning. */
  public DataPlaneConfig(DriverChoice driver, InetAddress local, int espUdpPort, int vxlanPort) {
    this(driver, local, espUdpPort, vxlanPort, Tuning.DEFAULT, local, Optional.empty());
  }

  /** Creates a configuration with the default ports. */
  public static DataPlaneConfig of(DriverChoice driver, InetAddress local) {
    return new DataPlaneConfig(driver, local, DEFAULT_ESP_UDP_PORT, DEFAULT_VXLAN_PORT);
  }

  /** A copy of this configuration with the given tuning. */
  public DataPlaneConfig with(Tuning other) {
    return new DataPlaneConfig(
        driver, local, espUdpPort, vxlanPort, other, advertised, encryptorFolder);
  }

  /** A copy of this configuration with the given advertised address. */
  public DataPlaneConfig knownAs(InetAddress address) {
    return new DataPlaneConfig(
        driver, local, espUdpPort, vxlanPort, tuning, address, encryptorFolder);
  }

  /** A copy of this configuration with an encryptor that outlives this process. */
  public DataPlaneConfig detachedAt(Path folder) {
    return new DataPlaneConfig(
        driver,
        local,
        espUdpPort,
        vxlanPort,
        tuning,
        advertised,
        Optional.of(folder.toAbsolutePath()));
  }

  EncryptorSettings encryptor() {
    return new EncryptorSettings(local, espUdpPort, vxlanPort, tuning);
  }

  private static void checkPort(String name, int port) {
    if (port < 1 || port > 65535) {
      throw new IllegalArgumentException(name + " must be in 1..65535, not " + port);
    }
  }
}
