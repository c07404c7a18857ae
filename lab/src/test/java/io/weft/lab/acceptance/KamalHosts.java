package io.weft.lab.acceptance;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Prepares three {@link DockerHosts} for Kamal. Hosts 1 and 2 are servers with SSH and Docker. Host
 * 3 is the laptop, which also runs registry.example.com and stands in for Docker Hub.
 */
final class KamalHosts {
  static final Path FILES = Path.of("../testing/kamal").toAbsolutePath();

  private static final String HUB = "hub.example.com:5000";

  /** The hosts share /root with this machine, and Kamal writes to the home directory. */
  private static final String PRIVATE_HOME =
      """
      sed -i '/^root:/s|:/root:|:/var/lib/kamal-home:|' /etc/passwd
      mkdir -p /var/lib/kamal-home/.ssh
      cd /var/lib/kamal-home/.ssh
      """;

  private KamalHosts() {}

  /** Skips the test unless the programs have been fetched. */
  static void requirePrograms() {
    new Prerequisite("kamal")
        .require(
            Files.exists(Path.of(System.getenv().getOrDefault("KAMAL_PROGRAMS", ""), "complete")),
            "run testing/kamal/fetch DIR and set KAMAL_PROGRAMS=DIR");
    ClusteredProgram.require("postgres");
    ClusteredProgram.require("redis");
    Programs.require("git", "perl", "scp", "ssh-keygen");
  }

  static void prepare(DockerHosts hosts) throws Exception {
    Host laptop = hosts.host(3);
    List<Host> all = List.of(hosts.host(1), hosts.host(2), laptop);
    Internet internet =
        new Internet(hosts, "host-record=registry.example.com,hub.example.com,192.0.2.3");
    for (Host host : all) {
      internet.connect(host);
    }
    startRegistries(laptop, hosts.router());
    all.parallelStream().forEach(host -> host.startDocker("--registry-mirror", "https://" + HUB));
    laptop.sh("'%s/images' %s".formatted(FILES, HUB));
    String key =
        laptop.sh(
            PRIVATE_HOME + "ssh-keygen -q -t ed25519 -N '' -f id_ed25519; cat id_ed25519.pub");
    startSshd(hosts.host(1), key);
    startSshd(hosts.host(2), key);
    Files.createSymbolicLink(hosts.directory().resolve("bin/kamal"), FILES.resolve("kamal"));
  }

  private static void startRegistries(Host laptop, Host router) throws Exception {
    for (String file : List.of("/run/site.crt", "/run/site.key")) {
      Files.copy(router.path(file), laptop.path(file));
    }
    laptop.sh(
        """
        cd /run
        perl -e 'print "deploy:", crypt("registry-secret", q($2b$04$) . "." x 22)' >htpasswd
        tls='tls: {certificate: /run/site.crt, key: /run/site.key}'
        cat >hub.yml <<END
        version: 0.1
        storage: {filesystem: {rootdirectory: /var/lib/hub}}
        http: {addr: ":5000", $tls}
        END
        cat >registry.yml <<END
        version: 0.1
        storage: {filesystem: {rootdirectory: /var/lib/registry}}
        http: {addr: ":443", $tls}
        auth: {htpasswd: {realm: registry, path: /run/htpasswd}}
        END
        """);
    for (String name : List.of("hub", "registry")) {
      laptop.spawn(
          name, "\"$KAMAL_PROGRAMS\"/servers/usr/bin/docker-registry serve /run/" + name + ".yml");
    }
    awaitPort(laptop, 5000);
    awaitPort(laptop, 443);
  }

  private static void startSshd(Host host, String key) throws Exception {
    host.sh(
        PRIVATE_HOME
            + """
            echo '%s' >authorized_keys
            ssh-keygen -q -t ed25519 -N '' -f /run/host_key
            getent passwd sshd || echo sshd:x:990:65534::/run/sshd:/bin/false >>/etc/passwd
            mkdir /run/sshd
            printf '%%s\\n' 'HostKey /run/host_key' "SetEnv \\"PATH=$PATH\\"" >/run/sshd_config
            """
                .formatted(key));
    host.spawn(
        "sshd",
        """
        env LD_LIBRARY_PATH="$(dirname "$KAMAL_PROGRAMS"/servers/usr/lib/*/libwrap.so.0)" \\
          "$KAMAL_PROGRAMS"/servers/usr/sbin/sshd -De -f /run/sshd_config
        """);
    awaitPort(host, 22);
  }

  private static void awaitPort(Host host, int port) throws Exception {
    AcceptanceLab.until(
        "port " + port + " listens", () -> !host.sh("ss -Hltn sport = :" + port).isEmpty());
  }
}
