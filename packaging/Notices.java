import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Collects the license texts of an SBOM's components, and fills in their missing license names.
 * Texts come from the jar, from the distribution's package, and from {@code licenses/GROUP.txt}.
 */
final class Notices {
  /** What Maven cannot see, and JLine, whose "BSD License" it takes for the 4-clause one. */
  private static final Map<String, String> LICENSES =
      Map.of(
          "io.atomix", "Apache-2.0",
          "openjdk", "GPL-2.0-only WITH Classpath-exception-2.0",
          "org.jline", "BSD-3-Clause",
          "stdlib", "BSD-3-Clause");

  private static final Pattern LEGAL_FILE =
      Pattern.compile("(?i)(META-INF/)?[^/]*(LICEN[CS]E|NOTICE)[^/]*");
  private static final Pattern DEBIAN_LICENSE = Pattern.compile("(?m)^License: *(\\S.*)");
  private static final Pattern COMMON_LICENSE = Pattern.compile("common-licenses/([\\w.-]*\\w)");

  private final Path supplements;
  private final String sysroot;
  private final StringBuilder output = new StringBuilder();
  private final Map<String, String> firstUse = new HashMap<>();

  Notices(Path supplements, String sysroot) throws IOException {
    this.supplements = supplements;
    this.sysroot = sysroot;
    output.append(read(supplements.resolve("preamble.txt")));
  }

  void addJar(ObjectNode component, Path jar) throws IOException {
    if (group(component).equals("io.weft")) {
      return;
    }
    List<String> texts = new ArrayList<>();
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        if (LEGAL_FILE.matcher(entry.getName()).matches()) {
          texts.add(new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
        }
      }
    }
    addLibrary(component, texts);
  }

  void add(ObjectNode component) throws IOException {
    switch (purl(component)[0]) {
      case "pkg:deb" -> addDeb(component);
      case "pkg:rpm" -> addRpm(component);
      case "pkg:docker" -> append(component, List.of("See the base image's own notices."));
      default -> addLibrary(component, new ArrayList<>());
    }
  }

  String text() {
    return output.toString();
  }

  private void addLibrary(ObjectNode component, List<String> texts) throws IOException {
    String group = group(component);
    if (LICENSES.containsKey(group)) {
      component.putArray("licenses").addObject().put("expression", LICENSES.get(group));
    }
    Path supplement = supplements.resolve(group + ".txt");
    if (Files.exists(supplement)) {
      texts.add(read(supplement));
    }
    if (texts.isEmpty() && !licenses(component).equals("Apache-2.0")) {
      throw new IOException(
          "ERROR: " + title(component) + " has no license text: add " + supplement);
    }
    append(component, texts);
  }

  private void addDeb(ObjectNode component) throws IOException {
    String name = component.get("name").asString();
    Path file = Path.of(sysroot + "/usr/share/doc", name, "copyright");
    if (!Files.exists(file)) {
      throw new IOException("ERROR: " + file + " is missing: reinstall " + name + " with its docs");
    }
    String copyright = read(file);
    List<String> texts = new ArrayList<>(List.of(copyright));
    List<String> common = matches(COMMON_LICENSE, copyright);
    for (String license : common) {
      Path text = Path.of("/usr/share/common-licenses", license);
      if (Files.exists(text)) {
        texts.add(read(text));
      }
    }
    // Only machine-readable copyright files declare their licenses.
    List<String> declared = matches(DEBIAN_LICENSE, copyright);
    setLicenses(component, declared.isEmpty() ? common : declared);
    append(component, texts);
  }

  private void addRpm(ObjectNode component) throws IOException {
    String name = component.get("name").asString();
    setLicenses(component, queryRpm("--queryformat=%{LICENSE}\n", name));
    List<String> texts = new ArrayList<>();
    for (String file : queryRpm("--licensefiles", name)) {
      if (Files.isRegularFile(Path.of(file))) {
        texts.add(read(Path.of(file)));
      }
    }
    append(component, texts);
  }

  private void append(ObjectNode component, List<String> texts) {
    output.append(
        "\n%s\n%s\nLicenses: %s\nSource: %s\n"
            .formatted("=".repeat(100), title(component), licenses(component), source(component)));
    texts.stream()
        .distinct()
        .map(text -> {
          String first = firstUse.putIfAbsent(text, title(component));
          return first == null ? text.stripTrailing() : "See also the texts under " + first;
        })
        .distinct()
        .forEach(text -> output.append('\n').append(text).append('\n'));
  }

  private static String source(ObjectNode component) {
    String name = component.get("name").asString();
    String version = component.get("version").asString();
    String group = group(component);
    if (purl(component)[0].equals("pkg:maven")) {
      return "the sources jar of %s:%s:%s in Maven Central".formatted(group, name, version);
    }
    return switch (group) {
      case "debian" -> "https://snapshot.debian.org/binary/" + name + "/";
      case "openjdk" -> "https://github.com/openjdk/jdk" + version.split("\\.")[0] + "u";
      case "stdlib" -> "https://go.dev/dl/";
      default -> "the source package of " + component.get("purl").asString();
    };
  }

  private static String licenses(ObjectNode component) {
    List<String> names = new ArrayList<>();
    for (String key : List.of("expression", "id", "name")) {
      names.addAll(component.path("licenses").findValuesAsString(key));
    }
    return String.join(", ", names);
  }

  private static void setLicenses(ObjectNode component, List<String> names) {
    ArrayNode licenses = component.putArray("licenses");
    names.forEach(name -> licenses.addObject().putObject("license").put("name", name));
  }

  private static String title(ObjectNode component) {
    return component.get("name").asString() + " " + component.get("version").asString();
  }

  /** The package URL's namespace, or its name if it has none. */
  private static String group(ObjectNode component) {
    return purl(component)[1];
  }

  private static String[] purl(ObjectNode component) {
    return component.get("purl").asString().split("[/@]");
  }

  private static List<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(m -> m.group(1).strip()).distinct().toList();
  }

  private static List<String> queryRpm(String query, String name) throws IOException {
    try (var lines = new ProcessBuilder("rpm", "-q", query, name).start().inputReader()) {
      return lines.lines().distinct().toList();
    }
  }

  /** Tolerates old files that are not UTF-8. */
  private static String read(Path file) throws IOException {
    return new String(Files.readAllBytes(file), UTF_8);
  }
}
