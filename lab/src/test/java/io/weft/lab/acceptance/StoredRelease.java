package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.registry.state.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The files that {@code testing/releases/record} saved from one release. */
record StoredRelease(Path directory) {
  static final ObjectMapper JSON = new ObjectMapper();

  private static final Path ROOT = Path.of("../testing/releases").toAbsolutePath().normalize();
  private static final Pattern DEPARTED =
      Pattern.compile("(\"host\":\\{[^}]*\"state\":\")(fenced|left)\\b");

  /**
   * A request to the API, and the release's response.
   *
   * @param body a JSON null for a GET request
   */
  record Listing(
      String group, List<Integer> hosts, String route, JsonNode body, JsonNode response) {}

  static List<StoredRelease> all() throws IOException {
    try (Stream<Path> files = Files.list(ROOT)) {
      List<StoredRelease> all =
          files.filter(Files::isDirectory).sorted().map(StoredRelease::new).toList();
      assertThat(all)
          .as("a release for each past level")
          .hasSizeGreaterThanOrEqualTo(FeatureLevel.OLDEST);
      return all;
    }
  }

  static List<StoredRelease> firstAndLast() throws IOException {
    List<StoredRelease> all = all();
    return List.of(all.getFirst(), all.getLast());
  }

  static List<StoredRelease> inBetween() throws IOException {
    List<StoredRelease> all = all();
    return all.subList(1, all.size() - 1);
  }

  Path data() {
    return directory.resolve("data.tar.xz");
  }

  Path backup() {
    return directory.resolve("registry.backup");
  }

  List<Listing> listings(String... groups) throws IOException {
    return listings(UnaryOperator.identity(), groups);
  }

  /** Whether the release left departed hosts unrevoked, as those before feature level 7 did. */
  boolean hasHostsToRevoke() throws IOException {
    return DEPARTED.matcher(Files.readString(directory.resolve("listings.jsonl"))).find();
  }

  /** The listings once the feature level has risen, which revokes departed hosts. */
  List<Listing> upgradedListings(String... groups) throws IOException {
    return hasHostsToRevoke() ? listingsAfterRevocations(groups) : listings(groups);
  }

  /** The listings with departed hosts revoked, and without the gossip key, which that replaces. */
  List<Listing> listingsAfterRevocations(String... groups) throws IOException {
    return listings(
        text ->
            DEPARTED
                .matcher(text)
                .replaceAll("$1revoked")
                .replaceAll("\"gossip\":\\{\"epoch\":[^}]*},", ""),
        groups);
  }

  private List<Listing> listings(UnaryOperator<String> edit, String... groups) throws IOException {
    return JSON
        .readerFor(Listing.class)
        .<Listing>readValues(
            edit.apply(migrate(Files.readString(directory.resolve("listings.jsonl")))))
        .readAll()
        .stream()
        .filter(listing -> List.of(groups).contains(listing.group()))
        .toList();
  }

  /** Applies the changes that the changelog announces for stored settings. */
  private static String migrate(String listings) {
    return listings
        .replaceAll("(\"dockerInterfaces\":\"|docker-interfaces: )(two|auto)\\b", "$1hidden")
        .replaceAll(",\"(filterPublished|restrictDns)\":true", "");
  }

  /**
   * Describes where a response differs from the release's. It may have further keys, since later
   * releases add them, but no further elements.
   */
  static List<String> differences(String path, JsonNode released, JsonNode now) {
    List<String> found = new ArrayList<>();
    if (released.isObject() && now.isObject() && (now.isEmpty() || !released.isEmpty())) {
      released.forEachEntry(
          (key, value) -> found.addAll(differences(path + "." + key, value, now.path(key))));
    } else if (released.isArray() && now.isArray() && released.size() == now.size()) {
      for (int i = 0; i < released.size(); i++) {
        found.addAll(differences(path + "[" + i + "]", released.get(i), now.get(i)));
      }
    } else if (!sameValue(released, now)) {
      found.add(
          "%s was %s, and is %s".formatted(path, released, now.isMissingNode() ? "absent" : now));
    }
    return found;
  }

  /** The recording's jq writes 100.0 as 100. */
  private static boolean sameValue(JsonNode released, JsonNode now) {
    return (released.isNumber() && now.isNumber())
        ? released.decimalValue().compareTo(now.decimalValue()) == 0
        : released.equals(now);
  }

  @Override
  public String toString() {
    return directory.getFileName().toString();
  }
}
