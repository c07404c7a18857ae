package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.view.NetworkCreation;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.assertj.core.api.AbstractStringAssert;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Resolves {@link DockerHosts} parameters to a shared cluster of three hosts, with Docker on the
 * first. Its users undo whatever {@link HostCleanup} does not.
 */
final class SharedHosts extends SharedCluster<DockerHosts> {
  /** Marks a test class that uses this cluster. The POM groups such classes by the tag. */
  @Retention(RetentionPolicy.RUNTIME)
  @Tag("shared-hosts")
  @ExtendWith(SharedHosts.class)
  @interface Use {}

  static final String WEB_ROOT =
      """
      mkdir -p /run/www/cgi-bin; cd /run/www/cgi-bin
      printf '#!/bin/sh\\necho; echo "$REMOTE_ADDR"\\n' >index.cgi; chmod +x index.cgi
      """;

  SharedHosts() {
    super(DockerHosts.class);
  }

  @Override
  DockerHosts start() throws IOException {
    return DockerHosts.create("shared", 3).prepare(SharedHosts::startDaemons);
  }

  private static void startDaemons(DockerHosts hosts) {
    hosts.host(1).startDocker();
    hosts.startCluster();
    for (Host host : hosts.all()) {
      host.sh(WEB_ROOT);
      host.sh("cd /proc/sys/net/ipv6/conf/all; test -e force_forwarding || echo 1 >forwarding");
    }
    hosts.router().sh(WEB_ROOT);
    serveClientAddress(hosts.router(), "");
    HostCleanup.recordState(hosts);
  }

  @Override
  void reset(DockerHosts hosts) throws Exception {
    HostCleanup.reset(hosts);
  }

  static void createNetwork(Host host, String name, String subnet, @Nullable String subnet6) {
    host.client().createNetwork(NetworkCreation.overlay(name, subnet, subnet6));
  }

  /** A command prefix for a named namespace. */
  static String in(String netns) {
    return "nsenter --net=/run/netns/" + netns + " ";
  }

  /** Starts a web server on port 80 that responds with the client's address. */
  static void serveClientAddress(Host host, String prefix) {
    host.sh(prefix + "busybox httpd -h /run/www");
  }

  /** The address that such a server sees, or "" after a short wait. For polling and denials. */
  static String seenBy(String server, Host host, String prefix) {
    return address(host.run(request(server, prefix) + " --connect-timeout 0.5").out());
  }

  /**
   * Asserts on the address that such a server sees. A lost SYN fails by the kernel's counter, since
   * a short timeout would also fail a client that merely waits for the CPU.
   */
  static AbstractStringAssert<?> assertSeenBy(String server, Host host, String prefix) {
    String script =
        """
        retransmits() { %snstat -asz TcpExtTCPSynRetrans | awk '/^Tcp/ {print $2}'; }
        before=$(retransmits)
        trap 'nft list counters >&2' EXIT
        %s
        [ "$(retransmits)" -eq "$before" ] || { echo 'the first SYN got no response' >&2; exit 1; }
        trap - EXIT
        """
            .formatted(prefix, request(server, prefix));
    return assertThat(address(host.sh(script)));
  }

  private static String request(String server, String prefix) {
    return prefix + "curl -sSgf -m 10 http://" + server + "/cgi-bin/index.cgi";
  }

  private static String address(String response) {
    return response.replaceAll("[\\[\\]\\s]|::ffff:", "");
  }

  static void applyPolicy(Host host, String network, String spec) {
    host.sh(
        "echo '{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: %1$s}, spec: %2$s}' | weft policy apply --network %1$s -"
            .formatted(network, spec));
  }
}
