package io.weft.chaos;

import io.weft.lab.Lab;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import org.testcontainers.DockerClientFactory;

/** What a test needs of the machine: skipped with a reason, or failed where it is required. */
final class Needs {
  private Needs() {}

  /** A container engine of this machine, and root to enter its containers' network. */
  static void docker() {
    if (!"root".equals(System.getProperty("user.name"))) {
      throw missing("docker", "only root can enter the containers' network namespaces");
    }
    if (!Files.isExecutable(Path.of("/bin/busybox"))) {
      throw missing("docker", "no /bin/busybox: install the package busybox-static");
    }
    if (!DockerClientFactory.instance().isDockerAvailable()) {
      throw missing("docker", "no container engine answers (DOCKER_HOST or /var/run/docker.sock)");
    }
  }

  /** Network namespaces, as a lab makes them. */
  static void netns() {
    if (!"root".equals(System.getProperty("user.name"))) {
      throw missing("netns", "only root can make network namespaces without the launcher");
    }
    try {
      NetworkNamespace.createPrivate().close();
    } catch (MissingCapabilityException e) {
      throw missing("netns", e.getMessage());
    }
    Prerequisite.requireNetworkSetup();
  }

  /** Wall clocks of their own for a lab's agents. */
  static void clocks() {
    if (!Lab.canHaveClocks()) {
      throw missing("netns", "libfaketime is missing: install the package libfaketime");
    }
  }

  /** The programs that the chaos suite itself starts to inject faults into a host's network. */
  static void iptables() {
    Programs.require("iptables", "ip");
  }

  /** A firewall that is asked about bridged frames, as wherever a container engine runs. */
  static void bridgeFirewall() {
    if (!Files.exists(Path.of("/proc/sys/net/bridge"))
        || !Files.exists(Path.of("/usr/sbin/iptables"))) {
      throw missing(
          "br_netfilter", "br_netfilter is not loaded, or the package iptables is missing");
    }
  }

  /** Whether a lab's hosts can have disks of their own. */
  static boolean hasDisks() {
    return Files.isWritable(Path.of("/dev/loop-control"))
        && Files.exists(Path.of("/sbin/mkfs.ext4"));
  }

  /** Disks of their own for a lab's hosts. */
  static void disks() {
    if (!hasDisks()) {
      throw missing("disks", "there are no loop devices, or the package e2fsprogs is missing");
    }
  }

  static RuntimeException missing(String word, String reason) {
    return new Prerequisite(word).missing(reason);
  }
}
