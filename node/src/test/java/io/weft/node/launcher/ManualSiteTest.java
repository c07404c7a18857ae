package io.weft.node.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.weft.testing.Browser;
import io.weft.testing.Programs;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Builds the manual's site, and searches it in Chromium. */
@Tag("ci")
final class ManualSiteTest {
  private static final String LINKS = "#mdbook-searchresults li > a";

  private static final Map<String, String> GUIDES_BY_TASK =
      Map.ofEntries(
          Map.entry("install on ubuntu", "guides/install"),
          Map.entry("docker compose on several hosts", "guides/compose"),
          Map.entry("which ports to open in the firewall", "operations/underlay"),
          Map.entry("containers cannot connect", "operations/troubleshooting"),
          Map.entry("load balance containers", "guides/services"),
          Map.entry("block traffic between containers", "guides/policy"),
          Map.entry("zero downtime deploy", "guides/deploy"),
          Map.entry("back up and restore", "operations/backup"),
          Map.entry("remove a host", "operations/hosts"),
          Map.entry("upgrade", "operations/upgrade"),
          Map.entry("add a host", "operations/hosts"),
          Map.entry("static ip", "guides/networks"),
          Map.entry("mutual tls", "guides/identity"));

  @Test
  void aNewcomersSearchHasTheRightGuideAmongTheFirstThreeResults(@TempDir Path site)
      throws Exception {
    Browser.require();
    Programs.require("mdbook", "python3");
    Process build = Programs.command("../packaging/site", site.toString()).start();
    String log = new String(build.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(build.waitFor()).as(log).isZero();

    Map<String, List<String>> results = new HashMap<>();
    try (Browser browser = new Browser()) {
      for (String task : GUIDES_BY_TASK.keySet()) {
        browser.open(
            site.resolve("index.html").toUri()
                + "?search="
                + URLEncoder.encode(task, StandardCharsets.UTF_8));
        browser.await(LINKS, ".");
        String pages =
            browser.evaluate(
                "[...document.querySelectorAll('" + LINKS + "')].map(a => a.pathname).join(' ')");
        results.put(task, List.of(pages.split(" ", -1)));
      }
      browser.screenshot("manual-search");
    }
    assertSoftly(softly ->
        GUIDES_BY_TASK.forEach((task, guide) -> {
          List<String> pages = results.get(task);
          softly
              .assertThat(pages.stream().limit(3))
              .as(task)
              .contains(site + "/docs/" + guide + ".html");
          softly.assertThat(pages).as(task).noneMatch(page -> page.contains("CHANGELOG"));
        }));
  }
}
