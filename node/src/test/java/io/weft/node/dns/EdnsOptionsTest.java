package io.weft.node.dns;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.dns.DnsRig.Sandbox;
import io.weft.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** EDNS options between real clients and BIND, which supports cookies, as the upstream server. */
@Tag("netns")
@Tag("ci")
final class EdnsOptionsTest {
  private static final String SECRET = "c2VjcmV0IG9mIHRoaXMgdGVzdA==";

  private DnsRig rig;
  private Sandbox client;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    rig = new DnsRig(directory);
    Files.writeString(rig.resolvConf, "nameserver 127.0.0.1\n");
    rig.addRecord("blue", "db");
    client = rig.sandbox();
    assertThat(rig.attach(client, "blue", true)).isTrue();
    Files.writeString(
        directory.resolve("zone"), "$TTL 60\n@ SOA @ root 1 60 60 60 60\n@ NS @\n@ A 192.0.2.7\n");
    Path config =
        Files.writeString(
            directory.resolve("named.conf"),
            """
            options {
              directory "%s"; pid-file none; session-keyfile none;
              recursion no; dnssec-validation no; notify no; server-id "upstream";
            };
            controls {};
            key signer { algorithm hmac-sha256; secret "%s"; };
            zone "site.test" { type primary; file "zone"; };
            """
                .formatted(directory, SECRET));
    ProcessBuilder command = Programs.command("named", "-g", "-n1", "-c", config.toString());
    Process named = rig.host.call(command::start);
    rig.<AutoCloseable>keep(() -> named.destroyForcibly().waitFor());
    assertThat(named.errorReader().lines().anyMatch(line -> line.endsWith(" running"))).isTrue();
  }

  @AfterEach
  void stop() throws Exception {
    if (rig != null) {
      rig.close();
    }
  }

  /** Node.js resolves with c-ares, which has used cookies since version 1.33. */
  @Test
  void oneChannelResolvesAnOutsideNameAndThenAnEndpoint() throws IOException {
    String script =
        """
        const resolver = new dns.promises.Resolver({timeout: 5000, tries: 3});
        resolver.setServers(['127.0.0.11']);
        const show = async name => console.log(...await resolver.resolve4(name));
        show('site.test').then(() => show('db'));
        """;
    ProcessBuilder command = Programs.command("node", "-e", script).redirectErrorStream(true);
    Process node = client.namespace().call(command::start);
    assertThat(new String(node.getInputStream().readAllBytes(), UTF_8).lines())
        .containsExactly("192.0.2.7", "10.1.0.1");
  }

  @Test
  void onlySignedQueriesKeepTheOptionsOfOneHop() {
    String query = " +cookie +keepalive +nsid +subnet=192.0.2.0/24 site.test";
    for (String transport : new String[] {"+notcp", "+tcp"}) {
      assertThat(client.dig(transport + query))
          .contains("192.0.2.7", "\"upstream\"", "CLIENT-SUBNET")
          .doesNotContain("COOKIE", "KEEPALIVE");
    }
    assertThat(client.dig("+tcp -y hmac-sha256:signer:" + SECRET + query))
        .contains("192.0.2.7", "COOKIE", "KEEPALIVE")
        .doesNotContain("verify");
  }
}
