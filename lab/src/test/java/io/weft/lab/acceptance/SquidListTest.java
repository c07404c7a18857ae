package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.testing.Netns;
import io.weft.overlay.dns.EgressRules;
import io.weft.overlay.format.PolicyFile;
import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A pasted {@code dstdomain} list matches the same names in Weft as in Squid. */
@Tag("ci")
class SquidListTest {
  private static final String LIST = ".a.test exact.test .Deep.B.test .c-d.test";

  /** Squid denies every request, so it contacts nothing. The status shows which ACL matched. */
  private static final String SCRIPT =
"""
cd "$1"
printf '%s\\n' 'http_port 127.0.0.1:3128' "acl listed dstdomain -n $2" \\
  'deny_info 410:ERR_ACCESS_DENIED listed' 'http_access deny listed' 'http_access deny all' \\
  'visible_hostname localhost' 'dns_nameservers 127.0.0.1' 'pinger_enable off' \\
  'access_log none' 'cache_log /dev/null' 'pid_filename none' >squid.conf
ip link set lo up
# As root, Squid would switch to a user that the test's user namespace may lack.
unshare --user --map-user=1 --map-group=1 squid -N -n "weft$$" -f squid.conf >&2 &
trap 'kill -KILL $!; rm -f /dev/shm/weft$$-*' EXIT
timeout 60 sh -c 'until ss -ltn | grep -q :3128; do sleep 0.1; done'
for name in $3; do printf 'url=http://%s/\\noutput=/dev/null\\n' "$name"; done |
  curl -sS -m 60 --noproxy '' -x 127.0.0.1:3128 -w '%{http_code}\\n' -K -
""";

  @Test
  void bothMatchTheSameNames(@TempDir Path directory) {
    Prerequisite.requireNetworkSetup();
    Programs.require("squid", "curl", "unshare", "ss");
    List<String> names =
        Stream.of("a.test", "exact.test", "deep.b.test", "b.test", "c-d.test", "d.test")
            .flatMap(
                name -> Stream.of("", "x", "x-", "x.", "X.y.", "_x.").map(start -> start + name))
            .flatMap(name -> Stream.of("", ".", "x", ".test").map(end -> name + end))
            .toList();
    String policy = "{name: a, select: {}, egress: [{domain: " + LIST + "}]}";
    EgressRules weft =
        EgressRules.of(PolicyFile.read(PolicyFile.documents(policy).getFirst(), "n", _ -> {}))
            .orElseThrow();
    ProcessBuilder squid =
        Programs.command(
                "sh", "-ec", SCRIPT, "sh", directory.toString(), LIST, String.join(" ", names))
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    try (NetworkNamespace namespace = NetworkNamespace.createPrivate()) {
      List<String> statuses = namespace.call(() -> squid.start().inputReader().lines().toList());
      assertThat(statuses).hasSameSizeAs(names).containsOnly("410", "403");
      for (int i = 0; i < names.size(); i++) {
        assertThat(weft.allows(names.get(i)))
            .as(names.get(i))
            .isEqualTo(statuses.get(i).equals("410"));
      }
    } catch (MissingCapabilityException e) {
      throw Netns.skipOrFail(e);
    }
  }
}
