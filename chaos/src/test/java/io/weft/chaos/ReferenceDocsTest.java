package io.weft.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.format.ServiceOptions;
import io.weft.overlay.records.LabelGroup;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.tunnelhealth.PathState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps docs/reference in sync with the code. */
class ReferenceDocsTest {
  private static final Path ROOT = Path.of("..");
  private static final Path REFERENCE = ROOT.resolve("docs/reference");

  @Test
  void theEventsPageListsExactlyTheEventTypesInTheSource() throws IOException {
    Set<String> types = new TreeSet<>();
    for (String source : agentSources("")) {
      for (String firstArgument : find("(?:\\bevent|new HostEvent)\\(([^,;]*),", source)) {
        types.addAll(find("\"([a-z]+(?:-[a-z]+)*)\"", firstArgument));
      }
      types.addAll(find("-> \"(member-[a-z-]+)\"", source));
    }
    Stream.of(PathState.UP, PathState.DEGRADED, PathState.DOWN)
        .forEach(state -> types.add("tunnel-" + state.label()));
    assertThat(firstColumn("events.md")).isNotEmpty().hasSameElementsAs(types);
  }

  @Test
  void theMetricsPageListsExactlyTheMetersInTheSource() throws IOException {
    List<String> meters =
        agentSources("import io.micrometer").stream()
            .flatMap(source -> find("\"(weft\\.[a-z.]+)\"", source).stream())
            .map(name -> name.replace('.', '_').replaceFirst("_seconds$", ""))
            .toList();
    assertThat(firstColumn("metrics.md"))
        .map(name -> name.replaceFirst("(_seconds)?(_total)?$", ""))
        .isNotEmpty()
        .hasSameElementsAs(meters);
  }

  @Test
  void theLabelsPageListsTheLabelsAndOptionsInTheSource() throws IOException {
    List<String> listed =
        firstColumn("labels.md").stream()
            .map(key -> key.replaceFirst("(NAME|KEY|\\*)$", ""))
            .toList();
    Set<String> labels = new TreeSet<>(WeftLabels.ALL);
    labels.remove(LabelGroup.SERVICE.prefix());
    ServiceOptions.KEYS.forEach(key -> labels.add(LabelGroup.SERVICE.prefix() + key));
    assertThat(listed).filteredOn(key -> key.matches("weft\\.[^/]*")).hasSameElementsAs(labels);
    assertThat(Stream.of(LabelGroup.values()))
        .allMatch(group -> listed.stream().anyMatch(key -> key.startsWith(group.prefix())));

    assertThat(NetworkSetting.OPTIONS).extracting(NetworkSetting::name).isSubsetOf(listed);
    Map<String, String> declarations =
        Map.of(
            "record NetworkOptions(", " KEYS =([^;]*);",
            "record AttachmentOptions(", " ALLOW =([^;]*);",
            "record NetavarkPlugin(", "List.of\\(([^)]*)\\).contains\\(key\\)",
            "class NetworkPolicyReader", " AUDIT =([^;]*);",
            "record WorkerScope(", "_LABEL =([^;]*);");
    String sources = String.join("\0", agentSources(""));
    declarations.forEach((type, regex) -> {
      String source = find(Pattern.quote(type) + "([^\0]*)", sources).getFirst();
      assertThat(find("\"([^\"]+)\"", find(regex, source).toString()))
          .as(type)
          .isNotEmpty()
          .isSubsetOf(listed);
    });
  }

  /** The code spans in the first column of a page's tables. */
  private static List<String> firstColumn(String page) throws IOException {
    return find("(?m)^\\|([^|]*)\\|", Files.readString(REFERENCE.resolve(page))).stream()
        .flatMap(cell -> find("`([^`]+)`", cell).stream())
        .toList();
  }

  private static Set<String> agentSources(String containing) throws IOException {
    Set<String> sources = new TreeSet<>();
    for (String module :
        List.of("overlay/registry", "overlay", "identity", "node/cli", "node", "runtimes")) {
      try (Stream<Path> files = Files.walk(ROOT.resolve(module).resolve("src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          sources.add(Files.readString(file));
        }
      }
    }
    sources.removeIf(source -> !source.contains(containing));
    return sources;
  }

  private static List<String> find(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}
