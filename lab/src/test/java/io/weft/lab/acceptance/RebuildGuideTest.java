package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.view.EndpointView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the commands of docs/operations/backup.md. */
@Tag("ci")
final class RebuildGuideTest {
  private static final String CD = "cd /var/lib; ";
  private static final String MANIFEST =
      """
      networks: [{name: shop, subnet: 10.60.0.0/16}]
      services: [{name: store, network: shop, select: {app: db}, ports: ["80"]}]
      policies: [{name: db, network: shop, select: {app: db}, allow: [{from: {app: web}}]}]
      routes: [{network: shop, subnet: 192.168.77.0/24, host: h2}]
      dns: [{network: shop, name: db.example, type: CNAME, values: [store]}]
      identities: [{name: db, network: shop, select: {app: db}, hosts: [h1, h2], files: "999"}]
      """;
  private static final String COMPOSE =
      """
      name: stack
      services:
        db: {image: busybox, command: httpd -f -h /etc, labels: {app: db}, networks: [shop]}
      networks: {shop: {external: true}}
      """;

  /** The commands of a section, each with its comment. */
  private static List<String> commands(String heading) throws IOException {
    return Files.readAllLines(Path.of("../docs/operations/backup.md")).stream()
        .dropWhile(line -> !line.equals("## " + heading))
        .skip(1)
        .takeWhile(line -> !line.startsWith("## "))
        .filter(line -> line.startsWith("    "))
        .map(String::strip)
        .toList();
  }

  private static String joinCommand(String printed) {
    return printed
        .lines()
        .map(String::strip)
        .filter(line -> line.matches("weft up .* --token .*"))
        .findFirst()
        .orElseThrow();
  }

  /** Creates a cluster with one resource of each kind, backs it up, and returns its export. */
  private static String backUp(Host first, Host second) throws IOException {
    second.sh(joinCommand(first.sh("weft up")));
    Files.writeString(first.path("/run/weft.yaml"), MANIFEST);
    first.sh(CD + "weft apply -f /run/weft.yaml; weft registry backup weft.backup");
    return first.sh("weft export");
  }

  private static void awaitCertificate(Host host) {
    eventually(() -> host.sh("test -s /run/weft/identities/db/svid.pem"));
  }

  @Test
  @Tag("slow")
  void fiveCommandsOnTheFirstHostAndOneOnEachOtherRebuildAProtectedStack() throws Exception {
    try (DockerHosts hosts = DockerHosts.create("rebuild", 3)) {
      Host first = hosts.host(1);
      List<Host> others = List.of(hosts.host(2), hosts.host(3));
      String exported = backUp(first, hosts.host(2));
      for (Host lost : List.of(first, hosts.host(2))) {
        lost.reboot();
        lost.sh("rm -r /var/lib/weft");
      }
      assertThat(first.sh(CD + "weft export --from weft.backup")).isEqualTo(exported);
      first.startDocker();
      others.forEach(Host::startDocker);
      Files.writeString(first.path("/var/lib/compose.yaml"), COMPOSE);

      List<String> commands = commands("Rebuild after losing every host");
      assertThat(commands).hasSize(6).filteredOn(line -> line.endsWith("# first host")).hasSize(5);
      String printed = "";
      for (String command : commands) {
        if (command.endsWith("# first host")) {
          printed = first.sh(CD + command);
        } else {
          for (Host other : others) {
            other.sh(joinCommand(printed));
          }
        }
      }

      Host third = hosts.host(3);
      awaitOutput(third, "weft export", exported);
      String fetch =
          "docker run --rm --network shop --label app=%s busybox sh -c 'timeout 3 wget -qO /dev/null http://db.example/hostname; echo $?'";
      awaitOutput(third, fetch.formatted("web"), "0");
      assertThat(third.sh(fetch.formatted("intruder"))).as("ended by the timeout").isEqualTo("143");
      awaitCertificate(first);
      awaitCertificate(hosts.host(2));
      awaitOutput(first, "weft voters -q | wc -l", "3");
    }
  }

  @Test
  void aBackupFromBeforeACompromiseUndoesItsChangesAndKeepsItsRevocation() throws Exception {
    try (DockerHosts hosts = DockerHosts.create("compromise")) {
      Host first = hosts.host(1);
      Host compromised = hosts.host(2);
      String exported = backUp(first, compromised);
      compromised.sh("weft policy rm db; weft identity rm db; weft network create backdoor");
      first.sh("ip netns add kept; weft attach shop --netns /run/netns/kept --name kept");
      List<String> addresses = addresses(first);
      String ca = first.client().keys().ca().fingerprint();

      for (String command : commands("Rebuild after a compromise")) {
        var outcome = first.run(CD + command);
        boolean dryRun = command.endsWith("exits 2");
        assertThat(outcome.code()).as("%s: %s", command, outcome.err()).isEqualTo(dryRun ? 2 : 0);
        if (dryRun) {
          assertThat(outcome.out())
              .contains("remove network backdoor", "create policy shop/db", "+ ");
          assertThat(outcome.err())
              .contains(
                  "OPENS: identity db is issued to app=db on h1",
                  "identity db is not issued on h2");
        }
      }

      assertThat(first.sh("weft export")).isEqualTo(exported);
      assertThat(first.sh("weft identity ls")).contains("h2(lapsed)");
      assertThat(first.client().keys().ca().fingerprint()).isNotEqualTo(ca);
      assertThat(addresses(first)).isNotEmpty().isEqualTo(addresses);
      assertThat(compromised.succeeds("weft network create again --subnet 10.61.0.0/16")).isFalse();
      awaitCertificate(first);
    }
  }

  private static List<String> addresses(Host host) {
    return host.client().endpoints().endpoints().stream()
        .filter(e -> e.name().equals("kept"))
        .map(EndpointView::ip)
        .toList();
  }
}
