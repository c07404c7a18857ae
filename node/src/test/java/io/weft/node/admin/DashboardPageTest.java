package io.weft.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.config.WeftConfig;
import io.weft.testing.Browser;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The page in Chromium at a scale beyond the lab's. MonitoringTest covers a real cluster. */
@Tag("ci")
class DashboardPageTest {
  private static final String MARKUP = "\"><i id=markup>&amp;</i>";
  private static final String BACKGROUND = "getComputedStyle(document.body).backgroundColor";
  private static final String OVERFLOWING =
      "[...document.querySelectorAll('html, .scroll')].filter(e => e.scrollWidth > e.clientWidth).map(e => e.id || e.tagName).join()";
  private static final String NOTICE_ON_TOP =
      "scrollY > innerHeight && document.elementFromPoint(innerWidth / 2, 20).id";

  @Test
  void twoHundredHostsFitOneScreenAndALostAgentIsNotShownAsLive() throws IOException {
    try (Browser browser = new Browser()) {
      try (AdminServer server = new AdminServer(new WeftConfig.Admin(0, "", true))) {
        server.serve(new LargeCluster(200, MARKUP));
        browser.open("http://127.0.0.1:" + server.port() + "/#token=" + LargeCluster.TOKEN);
        browser.await("[data-zone=up] h3", "164 hosts.*Mbit/s");
        browser.await("[data-zone=indirect] h3", "2 hosts");
        browser.await("#hosts", "via gateway-a . gateway-b");

        assertThat(browser.count(".tile")).isEqualTo(199);
        assertThat(browser.count("[data-zone=unreachable] .tile")).isEqualTo(LargeCluster.CUT_OFF);
        browser.await("#services", "version=canary 0%");
        browser.await("#services", "version=stable 100%");
        browser.screenshot("200-light");
        assertThat(browser.evaluate("document.querySelector('#map').offsetHeight < innerHeight"))
            .isEqualTo("true");
        assertThat(browser.evaluate("document.documentElement.scrollWidth <= innerWidth"))
            .isEqualTo("true");
        assertThat(browser.count("#markup")).isZero();
        assertThat(
                browser.texts(
                    "#identity, #warnings, #hosts, #networks, #policies, #denials, #flows, #flow-gaps, #services, #dns, #routes, #identities, #endpoints, #events"))
            .hasSize(14)
            .allMatch(text -> text.contains(MARKUP));

        assertThat(browser.count("#flow-map .flow")).isEqualTo(4);
        browser.fill("#flow-search", "would-deny");
        assertThat(browser.count("#flow-map .workload")).isEqualTo(2);

        String light = browser.evaluate(BACKGROUND);
        browser.scheme("dark");
        browser.screenshot("200-dark");
        assertThat(browser.evaluate(BACKGROUND)).isNotEqualTo(light);
        browser.click("#theme");
        assertThat(browser.evaluate(BACKGROUND)).isEqualTo(light);

        browser.click(".tile[value^='ip-10-0-0-42.']");
        assertThat(browser.texts("#hosts tbody tr"))
            .singleElement()
            .asString()
            .contains("10.0.0.42:7940", "1 ms");

        browser.width(390);
        browser.click("#endpoints summary");
        browser.fill("#endpoint-search", "env");
        browser.await("#endpoints tr:last-child .chip:first-child", "env=prod");
        assertThat(browser.count("#endpoints details[open]")).as("after a refresh").isOne();
        browser.screenshot("200-phone");
        assertThat(browser.evaluate(OVERFLOWING)).isEmpty();
        browser.fill("#endpoint-search", LargeCluster.STALE);
        browser.await("#stale", "No contact with a registry quorum for 42 s");
        assertThat(browser.evaluate(NOTICE_ON_TOP)).isEqualTo("stale");
        assertThat(browser.errors()).isEmpty();
      }
      browser.await("#health", "Disconnected");
      browser.evaluate("scrollTo(0, document.body.scrollHeight)");
      assertThat(browser.evaluate(NOTICE_ON_TOP)).isEqualTo("stale");
      browser.screenshot("200-offline");
    }
  }
}
