package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.WeftVersion;
import io.weft.security.token.JoinToken;
import io.weft.testing.Programs;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The packages outside the checkout, without systemd: host 1 runs the tarball, host 2 the files of
 * a .deb built without Go, and host 3 the image.
 */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PackagesTest {
  private static final String WEFT = "/var/lib/opt/bin/weft ";
  private static final String FETCH =
      "docker run --rm --network weft busybox timeout 30 wget -qO- http://";

  /** Uses the build's own Maven: a host's PATH prefers /usr/bin, and a host cannot download one. */
  private static final String PACKAGE =
      "PATH='%s':$PATH %s package "
          .formatted(System.getenv("PATH"), Path.of("../weft").toAbsolutePath());

  private DockerHosts hosts;
  private Host one;
  private Host two;
  private Host three;
  private Path packages;
  private String join;

  @BeforeAll
  void twoCommandsPerHost(@TempDir Path directory) throws Exception {
    hosts = DockerHosts.create("packages", 3);
    packages = directory;
    Process build =
        Programs.command("../weft", "package", "--out", packages.toString())
            .redirectErrorStream(true)
            .start();
    String output = build.inputReader().readAllAsString();
    assertThat(build.waitFor()).as(output).isZero();
    one = hosts.host(1);
    two = hosts.host(2);
    three = hosts.host(3);
    for (Host host : List.of(one, two, three)) {
      host.sh("rm /etc/weft/weft.yaml; mkdir /var/lib/opt");
      host.startDocker();
    }

    one.sh("tar -C /var/lib/opt --strip-components 1 -xf " + packages + "/weft-[0-9]*.tar.gz");
    join = one.sh(WEFT + "up").lines().toList().getLast().strip().replaceFirst("^weft ", "");
    three.sh("docker load -i " + packages + "/weft-[0-9]*.oci.tar");
    three.sh(
        "docker run -d --name weft --network host --pid host -e WEFT_JAVA_FLAGS"
            + " --cap-add NET_ADMIN --cap-add SYS_ADMIN --cap-add SYS_PTRACE --cap-add NET_BROADCAST --device /dev/net/tun"
            + " --security-opt systempaths=unconfined --security-opt apparmor=unconfined"
            + " -v /var/lib/weft:/var/lib/weft -v /run:/run:rslave weft:"
            + WeftVersion.current()
            + " "
            + join);
    two.sh(
        "for go in $(PATH=$PATH:/usr/local/go/bin; type -aP go);"
            + " do mount --bind /dev/null $go; done");
    assertThat(two.sh(PACKAGE + "deb --out /var/lib/debs 2>&1"))
        .contains("left out the plugin for CNI and podman", "install Go");
    two.sh(
        "dpkg-deb --fsys-tarfile /var/lib/debs/weft_* | tar -xC /var/lib/opt --strip-components 2");
    two.sh(WEFT + join);
    serve(two, "two");
    three.sh("until docker logs weft | grep 'Weft is up'; do docker top weft; sleep 1; done");
    serve(three, "three");
  }

  @AfterAll
  void removeHosts() {
    if (hosts != null) {
      hosts.close();
    }
  }

  private static void serve(Host host, String name) {
    host.sh(
        "docker run -d --network weft --name %s busybox sh -c 'echo %<s >index.html; httpd -f'"
            .formatted(name));
  }

  private static void awaitFetch(Host from, String name) {
    assertThat(from.sh("until " + FETCH + name + "; do ((SECONDS < 90)); done")).isEqualTo(name);
  }

  @Test
  void containersTalkAcrossThreeHosts() {
    awaitFetch(one, "two");
    awaitFetch(one, "three");
    awaitFetch(three, "two");
    assertThat(one.sh(WEFT + "verify")).contains("testing 3 of 3 hosts", "\nok: ");
  }

  @Test
  void theAgentUsesTheBundledRuntimeAndNoTestTools() {
    assertThat(one.sh("pgrep -af 'WeftMain [a]gent'"))
        .contains("/var/lib/opt/lib/weft/jre/bin/java", "weft-node")
        .doesNotContain("testcontainers", "weft-simulator", "lib/weft-lab-");
    assertThat(one.sh(WEFT + "lab --help")).contains("weft lab up");
    assertThat(one.run(WEFT + "sim list").err()).contains("install the package weft-tools");
    one.sh("tar -C /var/lib/opt --strip-components 1 -xf " + packages + "/weft-tools-*.tar.gz");
    assertThat(one.sh(WEFT + "sim list")).contains("power-cut");
    assertThat(one.sh("WEFT_JAVA_FLAGS=-Xlog:class+load " + WEFT + "version | grep 'WeftMain '"))
        .as("the tools leave the caches valid")
        .contains("shared objects file");
  }

  @Test
  void theAgentAndTheEncryptorStartFromFullyTrainedCaches() {
    assertThat(one.sh("cat /var/lib/opt/lib/weft/cache/training.log")).doesNotContain("incomplete");
    assertThat(
            one.sh("for p in $(pgrep -f '/var/lib/[o]pt.*/java'); do grep aot /proc/$p/maps; done"))
        .contains("cache/agent.aot", "cache/encryptor.aot");
  }

  @Test
  void everyFormatHasExecutablePlugins() {
    for (String list :
        List.of("tar -tvf weft-[0-9]*.gz", "dpkg-deb -c weft_*.deb", "rpm -qlvp weft-[0-9]*.rpm")) {
      assertThat(one.sh("cd " + packages + "; " + list))
          .containsPattern("-rwxr-xr-x.*lib/cni/weft")
          .containsPattern("-rwxr-xr-x.*lib/netavark/weft");
    }
    assertThat(
            three.sh(
                "docker run --rm --network none -e CNI_COMMAND=VERSION weft:"
                    + WeftVersion.current()
                    + " /usr/lib/cni/weft"))
        .contains("supportedVersions");
  }

  @Test
  void withoutGoWhatNeedsThePluginNamesTheRemedy() throws Exception {
    for (String arguments : List.of("kubernetes", "deb --require-plugin")) {
      assertThat(two.sh(PACKAGE + arguments + " 2>&1 || echo exit $?"))
          .contains("needs Go", "install -y", "exit 5");
    }
    assertThat(json(two.sh("! /var/lib/opt/lib/cni/weft")).get("msg").asString())
        .contains("install Go");
    assertThat(json(two.sh("! /var/lib/opt/lib/netavark/weft create")).get("error").asString())
        .contains("install Go");
    assertThat(two.sh("find /var/lib/opt/share/doc/weft -maxdepth 1 -type f | xargs cat"))
        .doesNotContain("pkg:golang");
  }

  @Test
  void everyComponentHasItsLicenseAndNotices() throws Exception {
    for (String sbom : one.sh("ls " + packages + "/*.cdx.json").lines().toList()) {
      assertThat(json(one.sh("cat " + sbom)).get("components"))
          .isNotEmpty()
          .allSatisfy(part -> assertThat(part.path("licenses")).as("%s", part).isNotEmpty());
    }
    assertThat(one.sh("cat /var/lib/opt/share/doc/weft/NOTICE"))
        .contains(
            "Offer of source code",
            "The Netty Project",
            "Copyright 2008 Google",
            "name of JLine",
            "Eclipse Public License",
            "The Go Authors",
            "Legion of the Bouncy Castle");
    assertThat(one.sh("cat /var/lib/opt/lib/weft/jre/legal/java.base/LICENSE"))
        .contains("CLASSPATH");
    assertThat(three.sh("docker exec weft cat /usr/share/doc/weft/NOTICE"))
        .contains("\nbusybox", "\niptables ", "\nnftables ", "GNU LESSER GENERAL PUBLIC LICENSE");
  }

  @Test
  void aSignedRpmInstallsWhereSignaturesAreEnforced() {
    String cd = "cd /var/lib/rpms; export GNUPGHOME=$PWD; ";
    String install = "rpm --dbpath $PWD/db -D '_pkgverify_level all' -i --test --nodeps *.rpm";
    one.sh("mkdir -m 700 /var/lib/rpms; cp " + packages + "/*.rpm /var/lib/rpms");
    assertThat(one.run(cd + install).err()).contains("no signature");
    one.sh(cd + "gpg --batch --passphrase '' --quick-generate-key packager rsa2048");
    one.sh(cd + Path.of("../packaging/sign-rpms").toAbsolutePath() + " packager .");
    one.sh(cd + "sha256sum -c SHA256SUMS; rpm --dbpath $PWD/db --import *.asc; " + install);
  }

  private static JsonNode json(String text) throws Exception {
    return new ObjectMapper().readTree(text);
  }

  @Test
  void upIsIdempotent() {
    assertThat(join).startsWith("up 192.0.2.1 --token ");
    assertThat(one.sh(WEFT + "up -o json")).contains("\"changed\":false", "\"token\":null");
    assertThat(two.sh(WEFT + join + " -o json")).contains("\"changed\":false", "\"token\":null");
    assertThat(one.client().tokens().tokens()).as("for admins and for workers").hasSize(2);
    assertThat(one.client().networks().networks()).hasSize(1);
  }

  @Test
  void downStopsTrafficAndUpReconnectsTheContainers() {
    assertThat(two.sh(WEFT + "down -o json")).contains("\"changed\":true");
    assertThat(two.sh("pgrep -af /var/lib/[o]pt")).hasLineCount(1).contains("--stand-in");
    assertThat(two.sh("ip link show type vxlan")).isEmpty();
    assertThat(two.sh("ip link show up")).doesNotContain("wfe");
    assertThat(two.sh(WEFT + "down -o json")).contains("\"changed\":false");

    assertThat(two.sh(WEFT + "up --set admin.port=7999")).doesNotContain("--token");
    assertThat(two.run(WEFT + "up --set advertise=192.0.2.99").err())
        .contains("did not start", "192.0.2.99", "previous settings are restored");
    two.sh("curl -sf http://127.0.0.1:7999/metrics");
    awaitFetch(one, "two");
  }

  @Test
  void conflictingInputIsRefused() {
    String foreign = JoinToken.create("0".repeat(64), new SecureRandom()).format();
    assertThat(two.run(WEFT + "up 192.0.2.1 --token " + foreign).err()).contains("another cluster");
    assertThat(two.run(WEFT + "up --set name=other").err()).contains("name is 'h2'");
    Host fresh = hosts.router();
    for (String bad :
        List.of("--token " + foreign, "192.0.2.1", "--subnet 10/8", "--network a/b")) {
      assertThat(fresh.run("weft up " + bad).code()).as(bad).isEqualTo(2);
    }
    assertThat(fresh.run("setpriv --bounding-set -net_admin weft up").code()).isEqualTo(4);
    assertThat(fresh.run("weft up 192.0.2.1:9 --timeout 1s --token " + foreign).code())
        .isEqualTo(3);
    assertThat(fresh.path("/var/lib/weft")).doesNotExist();
  }

  @Test
  void anInstallationPrintsItsManual() {
    assertThat(one.sh("/var/lib/opt/bin/weft help guides/dns")).startsWith("# ");
  }

  @Test
  void everyFormatIsCompleteAndWithinItsSizeLimit() {
    String cd = "cd " + packages + "; ";
    assertThat(one.sh(cd + "sha256sum -c SHA256SUMS")).hasLineCount(12);
    assertThat(one.sh(cd + "find . -size +60000000c ! -name 'weft-kubernetes-*'")).isEmpty();
    for (String list :
        List.of("tar -tf weft-[0-9]*.gz", "dpkg-deb -c weft_*.deb", "rpm -qlp weft-[0-9]*.rpm")) {
      assertThat(one.sh(cd + list))
          .contains(
              "jre/bin/java",
              "system/weft.service",
              "sysctl.d/",
              "man1/weft-up.1.gz",
              "weft/docs/guides/dns.md",
              "weft/docs/reference/openapi.json",
              "doc/weft/html/docs/guides/dns.html",
              "completions/weft",
              "doc/weft/NOTICE",
              "sbom.cdx.json")
          .doesNotContain("testcontainers", "kubernetes-client");
    }
    assertThat(one.sh(cd + "rpm -qp --recommends weft-[0-9]*.rpm"))
        .isEqualTo("kernel-modules-extra");
    assertThat(one.sh(cd + "cat weft-kubernetes-*.cdx.json"))
        .contains("containernetworking-plugins");
    assertThat(packages.resolve("weft-" + WeftVersion.current() + ".cdx.json"))
        .content()
        .contains("openjdk", "atomix-raft", "pkg:golang/stdlib@1.")
        .contains(one.sh("sha256sum /var/lib/opt/lib/weft/lib/picocli-* | cut -c -64"))
        .doesNotContain("testcontainers");
  }
}
