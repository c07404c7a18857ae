package io.weft.lab.acceptance;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The outside world of {@link DockerHosts}: dnsmasq and nginx on their router, which end with it.
 *
 * <p>nginx responds with "hello from HOST" on ports 80, 443 and 8443 of every address in
 * 198.51.100.0/24, 203.0.113.0/24, 198.18.0.0/15, 2001:db8:100::/48 and the private 10.200.0.0/24.
 * Its certificate covers example.com, example.net, example.org and the names directly below them.
 */
final class Internet {
  static final String RESOLVER = "192.0.2.254";

  private static final String TRUST_STORE = "/etc/ssl/certs/ca-certificates.crt";
  private static final Pattern QUERY = Pattern.compile("query\\[\\S+] (\\S+) from");

  private final Host router;

  /** Starts the servers. Each record is a line of dnsmasq.conf; other names do not exist. */
  Internet(DockerHosts hosts, String... records) throws Exception {
    Programs.require("dnsmasq", "nginx", "openssl", "ss");
    router = hosts.router();
    router.sh(
        """
        for range in 198.51.100.0/24 203.0.113.0/24 198.18.0.0/15 2001:db8:100::/48 10.200.0.0/24; do
          ip route add local $range dev lo
        done
        mkdir -p /var/lib/nginx
        cd /run
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=internet \\
          -addext "subjectAltName=$(echo DNS:{,\\*.}example.{com,net,org} | tr ' ' ,)" \\
          -keyout site.key -out site.crt
        cat >nginx.conf <<'END'
        events {}
        http {
          access_log off;
          keepalive_timeout 1h;
          server {
            listen [::]:80 ipv6only=off;
            listen [::]:443 ipv6only=off ssl;
            listen [::]:8443 ipv6only=off ssl;
            ssl_certificate site.crt;
            ssl_certificate_key site.key;
            return 200 "hello from $host\\n";
          }
        }
        END
        """);
    router.spawn("nginx", "nginx -e stderr -c /run/nginx.conf -g 'daemon off;'");
    AcceptanceLab.until("nginx listens", () -> !router.sh("ss -Hltn sport = :8443").isEmpty());
    publish(records);
  }

  /** Replaces all records. Their TTL is 1 s unless they give one. */
  void publish(String... records) throws Exception {
    router.kill("dnsmasq");
    Files.write(router.path("/run/dnsmasq.conf"), List.of(records));
    router.spawn(
        "dnsmasq",
        "dnsmasq -d -C /run/dnsmasq.conf --no-resolv --no-hosts --local=/#/ --local-ttl=1"
            + " --log-queries --log-facility=-");
    AcceptanceLab.until("dnsmasq listens", () -> !router.sh("ss -Hltn sport = :53").isEmpty());
  }

  /** Makes a host use this resolver and trust these sites. Call it before its containers start. */
  void connect(Host host) throws IOException {
    Files.writeString(host.path("/etc/resolv.conf"), "nameserver " + RESOLVER + "\n");
    host.sh(
        "install -D -m 644 /dev/stdin %s <<'END'\n%sEND"
            .formatted(TRUST_STORE, Files.readString(router.path("/run/site.crt"))));
  }

  /** Gives a connected host's Docker an image of this name, with BusyBox and curl. */
  static void importCurl(Host host, String image) {
    host.sh(
        """
        cp /run/busybox.tar /run/curl.tar
        curl=$(command -v curl)
        tar -rhf /run/curl.tar $curl $(ldd $curl | grep -o '/[^ ]*') %s
        docker import /run/curl.tar %s
        rm /run/curl.tar
        """
            .formatted(TRUST_STORE, image));
  }

  /** The name in each query that has reached the resolver, oldest first. */
  List<String> queries() throws IOException {
    return QUERY.matcher(router.log("dnsmasq")).results().map(query -> query.group(1)).toList();
  }
}
