package io.weft.lab.acceptance;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class TutorialTest {
  @Test
  void everyCommandPrintsWhatThePageShows() throws Exception {
    ManualPage page = new ManualPage("tutorial.md");
    try (DockerHosts hosts = DockerHosts.create("tutorial")) {
      var byPrompt = Map.of("h1", hosts.host(1), "h2", hosts.host(2));
      byPrompt.values().forEach(DockerHosts.Host::startDocker);
      byPrompt.values().forEach(page::saveFiles);
      page.run(byPrompt);
    }
  }
}
