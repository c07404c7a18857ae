package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("ci")
final class TutorialTest {
  @Test
  void everyCommandPrintsWhatThePageShows() throws Exception {
    ManualPage page = page("tutorial.md");
    try (DockerHosts hosts = DockerHosts.create("tutorial")) {
      var byPrompt = freshHosts(hosts);
      byPrompt.values().forEach(page::saveFiles);
      page.run(byPrompt);
      List<String> warnings = new ArrayList<>(page.warnings());
      warnings.addAll(logged(hosts.host(1))); // now, because it may rightly miss host 2's agent
      warnings.addAll(Warnings.in(hosts.host(2).sh("weft restart 2>&1")));
      warnings.addAll(logged(hosts.host(2)));
      warnings.removeIf(line -> line.contains("clock: not synchronized")); // true of the machine
      assertThat(warnings).isEmpty();
    }
  }

  @Test
  @Tag("slow")
  void theTroubleshootingPageShowsRealOutput() throws Exception {
    try (DockerHosts hosts = DockerHosts.create("explain")) {
      var byPrompt = freshHosts(hosts);
      page("tutorial.md").runStep(1, byPrompt);
      page("operations/troubleshooting.md").run(byPrompt);
    }
  }

  private static ManualPage page(String path) throws IOException {
    ManualPage page = new ManualPage(path);
    page.define("weft up", "2>&1 weft up"); // the pages show both of its streams
    page.mask(
        "^weft: warning: clock: not synchronized.*\\n",
        "(?<=WEFT_TOKEN=)\\S+",
        "(?<=^driver ).+",
        "(?<=(mtu|MTU|packets of) )\\d+",
        "(?<=responds in )[\\d.]+",
        "(?<=run this before )\\S+",
        "(?<=10\\.40\\.1\\.)[1-9]", // Compose starts containers in any order
        "^h[12] \\d{4}-.*\\n"); // the history of the tunnel's path
    return page;
  }

  private static Map<String, DockerHosts.Host> freshHosts(DockerHosts hosts) {
    var byPrompt = Map.of("h1", hosts.host(1), "h2", hosts.host(2));
    for (var host : byPrompt.values()) {
      host.sh("rm /etc/weft/weft.yaml");
      host.startDocker();
    }
    return byPrompt;
  }

  private static List<String> logged(DockerHosts.Host host) {
    return Warnings.in(host.sh("cat /var/lib/weft/agent.log*"));
  }
}
