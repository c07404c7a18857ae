package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.view.EndpointView;
import io.weft.node.testing.Requests;
import io.weft.testing.Prerequisite;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Debian's Avahi, with its default configuration, in one endpoint on each of two hosts. */
@Tag("slow")
final class AvahiTest {
  private static final Path SERVICE = Path.of("../testing/host-software/service").toAbsolutePath();

  @Test
  void aServiceIsDiscoveredAndWithdrawnAcrossHosts() throws Exception {
    new Prerequisite("docker")
        .require(
            Files.exists(Path.of(System.getenv().getOrDefault("HOST_SOFTWARE", ""), "avahi")),
            "run testing/host-software/fetch DIR and set HOST_SOFTWARE=DIR");
    try (DockerHosts hosts = DockerHosts.create("avahi")) {
      Host one = hosts.host(1);
      Host two = hosts.host(2);
      hosts.startCluster();
      SharedHosts.createNetwork(one, "blue", "10.32.0.0/16", "fd32::/64");
      EndpointView laptop = startAvahi(one, "laptop");
      EndpointView printer = startAvahi(two, "printer");

      two.spawn("publish", "avahi-publish --service Office _ipp._tcp 631 floor=2");

      for (String found :
          new String[] {
            "IPv4;Office;_ipp._tcp;local;h2.local;" + printer.ip() + ";631;\"floor=2\"",
            "IPv6;Office;_ipp._tcp;local;h2.local;" + printer.ip6() + ";631;\"floor=2\""
          }) {
        until("host 1 resolves " + found, () -> browse(one, "--resolve").contains(found));
      }
      assertThat(two.sh("avahi-resolve -4 --name h1.local")).endsWith("\t" + laptop.ip());

      two.kill("publish");
      until("the service is withdrawn", () -> !browse(one, "").contains("Office"));
    }
  }

  /** The daemon sees only the endpoint's interface. Its clients reach it over the host's D-Bus. */
  private static EndpointView startAvahi(Host host, String name) throws Exception {
    // D-Bus ignores the policy of a user that does not exist when it starts.
    host.sh("useradd --system --no-log-init avahi");
    host.sh(SERVICE + " install avahi; ip netns add " + name);
    until("the host knows the network", () -> !host.client().networks().networks().isEmpty());
    EndpointView endpoint =
        host.client().attach(Requests.attach("blue", "/run/netns/" + name, null, name, null));
    host.spawn("avahi", SharedHosts.in(name) + "avahi-daemon");
    until("Avahi starts", () -> host.log("avahi").contains("Server startup complete"));
    return endpoint;
  }

  private static String browse(Host host, String option) {
    return host.sh("avahi-browse --terminate --parsable --no-db-lookup " + option + " _ipp._tcp");
  }
}
