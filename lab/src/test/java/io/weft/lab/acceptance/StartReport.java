package io.weft.lab.acceptance;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * What a container saw as it started, in a form that is equal on a bridge and on Weft.
 *
 * @param root the container's root directory
 * @param networks the engine's networks, by subnet
 * @param publishes whether the container has {@code -p}
 * @param onBridges whether it is on the reference host, which has no Weft
 */
record StartReport(
    Path root, String id, Map<IpPrefix, String> networks, boolean publishes, boolean onBridges) {
  private static final Pattern ADDRESS = Pattern.compile("\\d+(\\.\\d+){3}");

  /**
   * The container's first commands, without single quotes. They try its host name, its short ID and
   * the given names on each network, and report those that include one of its own addresses.
   */
  static String script(List<String> names, List<String> networks) {
    return """
    {
      sed "s/^/hosts /" /etc/hosts &
      ip route | sed "s/^/route /" &
      ip -o -4 address | while read _ link _ ip _; do echo interface $ip dev $link; done &
      rm -f /tmp/start
      own=$(ip -o -4 address | sed -n "s,.*eth.* inet \\(.*\\)/.*,\\1,p")
      id=$(sed -n "s,.*/containers/\\(.\\{12\\}\\).*/hostname .*,\\1,p" /proc/self/mountinfo)
      for name in %s $(hostname) $id; do for network in %s; do
        nslookup -type=a $name.$network | grep -owF "$own" | sed "s/^/name $name.$network /" &
      done; done
      for ip in $own; do nslookup $ip | grep -m1 "name =" | sed "s/.*=/reverse $ip/" & done
      wait
    } | cat >/tmp/report
    mv /tmp/report /tmp/start
    """
        .formatted(String.join(" ", names), String.join(" ", networks));
  }

  static Map<IpPrefix, String> networksOf(Host host) {
    Map<IpPrefix, String> networks = new HashMap<>();
    host.sh(
            "docker network inspect -f '{{range .IPAM.Config}}{{println .Subnet $.Name}}{{end}}' $(docker network ls --format '{{.Name}}' | grep -vx io.weft.defaults)")
        .lines()
        .filter(line -> !line.isBlank())
        .map(line -> line.split(" ", -1))
        .forEach(words -> networks.put(IpPrefix.parseSubnet(words[0]), words[1]));
    return networks;
  }

  /** Each address is replaced by the name of its network. */
  Set<String> facts() {
    List<String> lines;
    try {
      lines = Files.readAllLines(root.resolve("tmp/start"));
    } catch (IOException _) {
      return Set.of("no report from " + id); // differs from any other container's facts
    }
    // Docker numbers several interfaces in random order. The count includes lo.
    boolean ordered =
        !publishes && lines.stream().filter(l -> l.startsWith("interface")).count() == 2;
    Set<String> facts = new TreeSet<>();
    for (String line : lines) {
      String fact =
          ADDRESS
              .matcher(line.strip().replace(id.substring(0, 12), "ID"))
              .replaceAll(address -> networkOf(address.group()))
              .replaceAll("/\\d+", "");
      facts.add(ordered ? fact : fact.replaceAll(" dev eth\\d+", ""));
    }
    // Docker 20.10 gives an internal bridge a default route, which leads nowhere.
    if (onBridges) {
      facts.removeIf(fact -> fact.startsWith("route default via " + DockerOperations.INTERNAL));
    }
    // The documented differences: routes for multicast and broadcast, and an interface for -p.
    facts.removeIf(fact -> fact.matches("route (224\\.0\\.0\\.0|255\\.255\\.255\\.255) .*"));
    if (publishes) {
      if (facts.removeIf(fact -> fact.startsWith("route default "))) {
        facts.add("route default");
      }
      facts.removeIf(fact -> fact.matches("(interface|route|reverse) docker_gwbridge.*"));
    }
    return Collections.unmodifiableSet(facts);
  }

  private String networkOf(String address) {
    IpAddress ip = IpAddress.of(InetAddress.ofLiteral(address));
    return networks.entrySet().stream()
        .filter(network -> network.getKey().contains(ip))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(address);
  }
}
