package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.awaitOutput;
import static io.weft.lab.acceptance.DockerChecks.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Identities in user namespaces and while Docker boots, with the systemd unit's capabilities. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class IdentityRuntimesTest {
  private static final String[] ENGINE = {
    "--userns-remap=nobody:nogroup", "--add-runtime=slow=/run/slow"
  };
  private static final String READ_KEY = " grep -c 'BEGIN PRIVATE' /svid/svid_key.pem";

  @AutoClose private DockerHosts hosts;
  private Host host;

  @BeforeAll
  void start() throws IOException {
    hosts = DockerHosts.create("remapped", 1);
    host = hosts.host(1);
    host.sh(
        """
        echo nobody:200000:65536 >/etc/subuid
        printf "%s:300000:65536\\n" nobody nogroup >/etc/subgid
        cat >/run/slow <<'END'
        #!/bin/sh
        case "$*" in *" start "*) while [ -e /run/hold ]; do sleep 0.1; done ;; esac
        exec runc "$@"
        END
        chmod +x /run/slow
        weft init
        """);
    host.spawn(
        "agent",
        "setpriv --inh-caps=-all --bounding-set=-all,+net_admin,+sys_admin,+sys_ptrace,+net_raw,+chown,+net_bind_service,+sys_chroot weft agent");
    host.startDocker(ENGINE);
    eventually(() -> host.sh("weft network create shop --subnet 10.40.0.0/16"));
    eventually(() -> host.sh("docker network inspect shop"));
  }

  private void declare(String name) {
    host.sh(
        "weft identity create %1$s --network shop --select app=%1$s --host h1 --files 999"
            .formatted(name));
  }

  private void awaitFiles(String name) {
    eventually(() -> host.sh("test -e /run/weft/identities/%s/svid.pem".formatted(name)));
  }

  private static String flags(String name) {
    return " --network shop -l app=%1$s --user 999 -v /run/weft/identities/%1$s:/svid:ro"
        .formatted(name);
  }

  @Test
  void aRemappedContainerReadsItsKeyWhicheverComesFirst() {
    host.sh("docker run -d --stop-signal KILL --name late" + flags("late") + " busybox");
    declare("late");
    awaitOutput(host, "docker exec late" + READ_KEY, "1");
    assertThat(host.sh("docker exec late cat /etc/hosts")).doesNotContain("::ffff:");
    assertThat(host.sh("docker exec late stat -c %u /etc/hosts")).isEqualTo("0");

    declare("early");
    awaitFiles("early");
    String unselected =
        "docker run --rm --network none --user 999 -v /run/weft/identities/early:/svid:ro";
    assertThat(host.sh(unselected + " busybox" + READ_KEY)).isEqualTo("1");
  }

  @Test
  void aPodmanContainerReadsItsKeyInItsUserNamespace() throws IOException {
    String podman = PodmanTest.podman5Root() + "/usr/bin/podman";
    PodmanTest.configure(host, podman, "netavark", PodmanTest.podman5Root());
    host.sh(podman + " network create -d weft shop");
    declare("pod");
    awaitFiles("pod");
    host.sh(
        podman
            + " run -d --stop-signal KILL --cgroup-parent $(</run/cgroup-parent) --name pod"
            + " --uidmap 0:400000:2000 --gidmap 0:500000:2000 --network-alias _y"
            + flags("pod")
            + " localhost/busybox sleep 3600");
    try {
      awaitOutput(host, podman + " exec pod" + READ_KEY, "1");
      eventually(
          () -> assertThat(host.run("weft -o json status").out()).contains("lack the aliases _y"));
    } finally {
      host.sh(podman + " rm -f pod");
    }
  }

  @Test
  void aContainerIsToldToRetryWhileDockerBoots() {
    declare("boot");
    String run = "docker run -d --stop-signal KILL --restart always --network shop ";
    host.sh(run + "-l app=boot busybox sleep 4242; " + run + "--runtime slow busybox");
    host.stopDocker();
    host.sh("touch /run/hold");
    String fetch =
        """
        head -c 5 /dev/zero | nsenter -n -t $(pgrep -fx 'sleep 4242') curl -siN -m 5 \\
          --http2-prior-knowledge --data-binary @- --unix-socket /run/weft/workload-api/api.sock \\
          -H 'content-type: application/grpc' -H 'workload.spiffe.io: true' \\
          http://localhost/SpiffeWorkloadAPI/FetchX509SVID | tr -c '[:print:]' ' '
        """;
    CompletableFuture<Void> booted = CompletableFuture.runAsync(() -> host.startDocker(ENGINE));
    try {
      eventually(() -> assertThat(host.sh(fetch)).contains("grpc-status: 14", "labels yet"));
    } finally {
      host.sh("rm /run/hold");
      booted.join();
    }
    eventually(() -> assertThat(host.sh(fetch)).contains("spiffe://weft/boot"));
  }

  @Test
  void theStatusNamesWhatACertificateLacks() {
    declare("named");
    host.sh(
        "docker run -d --stop-signal KILL --name named --network-alias a.example --network-alias _x"
            + flags("named")
            + " busybox");
    eventually(() ->
        assertThat(host.run("weft -o json status").out())
            .contains("certificates lack a.example (identity named)", "lack the aliases _x"));
    host.sh("docker rm -f named");
    eventually(() -> assertThat(host.run("weft -o json status").out()).doesNotContain(" lack "));
  }
}
