package io.weft.node.resource.manifests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.weft.overlay.config.ConfigLoader;
import io.weft.overlay.config.ConfigResult;
import io.weft.overlay.format.Manifest;
import io.weft.overlay.format.PolicyFile;
import io.weft.overlay.input.InputException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Each mistake gets one error, with its line and how to write the value. */
final class YamlMistakesTest {
  private static final String DNS = "dns:\n- network: b\n  type: TXT\n  name: x\n";
  private static final String SERVICE = "services:\n- name: s\n  network: b\n  select: {a: b}\n";
  private static final String POLICY = "name: p\nnetwork: b\nselect: {}\n";

  @Test
  void inAManifest() {
    manifest(DNS + "  values: *.apps.example # all", 5, "write \"*.apps.example\"");
    manifest(DNS + "  values: [a, @b, c]", 5, "write \"@b\"");
    manifest(DNS + "  values: %a", 5, "write \"%a\"");
    manifest(DNS + "  values: b: c", 5, "write \"b: c\"");
    manifest(DNS + "  values:\n  - b: c", 6, "write \"b: c\"");
    manifest(DNS + "  values: 'it's'", 5, "write \"it's\"");
    manifest(DNS + "  values: [[fd00::1]:53]", 5, "write \"[fd00::1]:53\"");
    manifest(DNS + "  values:\n  - \"a\n  - \"b\"", 6, "the quote is never closed");
    manifest(DNS + "\tvalues: a", 5, "indent with spaces");
    manifest(DNS + "   values: a", 5, "align it with the other keys");
    manifest(DNS + " values: a", 5, "align the keys");
    manifest(DNS + "  values:a\n", 5, "a space after the colon");
    manifest(DNS + "  name: y", 5, "already set on line 4; keep one");
    manifest(SERVICE + "  ports: 80:80", 5, "write [\"80:80\"]");
    manifest(SERVICE + "  ports: [80: 80]", 5, "write \"80:80\"");
    manifest(SERVICE + "  ports: [80]\n  split: v=a:90%,b:10%", 6, "version=stable:90,canary:10");
    manifest("services: [{name: s, split: v=a:90,b:10}]", 1, "quotes around a value with a comma");
    manifest("services:\n- select:\n  app: web", 3, "if it belongs to 'select', indent it");
    manifest("networks:\n-name: a", 2, "a space after the '-'");
    manifest("networks:\n- name: a\n  vni: [7]", 3, "write \"7\", without brackets");
    manifest("networks:\n- name: a\n  vni: 1.10", 3, "a whole number");
    manifest("networks:\n- name: a\n  vni: “7”", 3, "replace the curly quotes");
    manifest("networks: []\n\uFEFFdns: []", 2, "remove the byte order mark");
  }

  @Test
  void inAPolicyFile() {
    policy(POLICY + "egress:\n- domain: [a.example, *.b.example]", 5, "write \"*.b.example\"");
    policy(POLICY + "allow:\n- ports: tcp/80", 5, "a list like [tcp/80, icmp]");
    policy(POLICY + "allow:\n- cidr: [10.0.0.0/8]", 5, "write \"10.0.0.0/8\"");
    policy(POLICY + "allow:\n- cidr: “10.0.0.0/8”", 5, "replace the curly quotes");
    policy(POLICY + "allow:\n- from: {}\nports: [tcp/80]", 6, "indent it with that rule's keys");
    policy(POLICY + "audit: 1", 4, "true or false");
    policy("```yaml\n" + POLICY + "```", 1, "remove the Markdown fence");
  }

  @Test
  void aPolicyTakesTheSameBooleansAsOtherFiles() {
    Map.of("True", true, "on", true, "no", false)
        .forEach((text, audit) ->
            assertThat(
                    PolicyFile.read(
                            PolicyFile.documents(POLICY + "audit: " + text).getFirst(),
                            null,
                            _ -> {})
                        .getFirst()
                        .audit())
                .isEqualTo(audit));
  }

  @Test
  void inTheConfiguration() {
    configuration("seeds: [::1]:7940", 1, "write \"[::1]:7940\"");
    configuration("seeds:\n- h1: 7940", 1, "write \"h1:7940\"");
    configuration("labels:\n  a: b: c", 2, "write \"b: c\"");
    configuration("labels: [a=b]", 1, "like {zone: a, rack: b}");
    configuration("log:\n  level: [info]", 2, "write \"info\"");
    configuration("log:\n\tlevel: info", 2, "indent with spaces");
    configuration("dataDir: “/a”", 1, "replace the curly quotes");
  }

  @Test
  void curlyQuotesInAValidValueAreOnlyAWarning() {
    Manifest manifest = new Manifest();
    manifest.read("f", DNS + "  values: [“a”, it’s]");
    assertThat(manifest.warnings()).singleElement().asString().contains("f:5: ", "“a”", "curly");
  }

  private static void manifest(String text, int line, String advice) {
    refused(each -> new Manifest().read("f", each), text, line, advice);
  }

  private static void policy(String text, int line, String advice) {
    refused(
        each -> PolicyFile.read(PolicyFile.documents(each).getFirst(), null, _ -> {}),
        text,
        line,
        advice);
  }

  private static void refused(Consumer<String> reader, String text, int line, String advice) {
    for (String saved : asSaved(text)) {
      InputException error = catchThrowableOfType(InputException.class, () -> reader.accept(saved));
      assertThat(error).as(saved).hasMessageContaining(advice);
      assertThat(error.all()).as(saved).extracting(InputException::line).containsExactly(line);
    }
  }

  private static void configuration(String text, int line, String advice) {
    for (String saved : asSaved(text)) {
      var result = (ConfigResult.Invalid) ConfigLoader.load("f", saved, Map.of(), Map.of());
      assertThat(result.errors())
          .singleElement()
          .asString()
          .startsWith("f:" + line + ": ")
          .contains(advice);
    }
  }

  /** As saved on Linux, and by Notepad. */
  private static List<String> asSaved(String text) {
    return List.of(text, "\uFEFF" + text.replace("\n", "\r\n"));
  }
}
