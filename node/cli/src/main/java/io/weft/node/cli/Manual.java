package io.weft.node.cli;

import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The manual, in a checkout or an installation.
 *
 * @param pages such as "guides/dns", with guides before the pages for look-up
 */
record Manual(Path root, List<String> pages) {
  private static final List<String> DIRECTORIES =
      List.of("", "guides/", "operations/", "reference/");

  record Section(String page, String heading) {}

  static Manual installed() throws IOException {
    Path home = Path.of(System.getProperty("weft.home", "."));
    Path root =
        home.resolve(Files.isDirectory(home.resolve("docs")) ? "docs" : "../share/weft/docs");
    if (!Files.isDirectory(root)) {
      return new Manual(root, List.of());
    }
    try (Stream<Path> files = Files.walk(root, 2, FileVisitOption.FOLLOW_LINKS)) {
      return new Manual(
          root,
          files
              .map(file -> root.relativize(file).toString())
              .filter(file -> file.endsWith(".md"))
              .map(Manual::pageName)
              .sorted(
                  Comparator.comparingInt(
                      page -> DIRECTORIES.indexOf(page.replaceAll("[^/]+$", ""))))
              .toList());
    }
  }

  /** A page's name, given as in a link or as "manual" for the index. */
  static String pageName(String word) {
    return word.equals("manual") ? "README" : word.replaceAll("^docs/|\\.md$", "");
  }

  static String bareName(String page) {
    return page.substring(page.lastIndexOf('/') + 1);
  }

  /** The pages of this name, with or without their directory. */
  List<String> named(String name) {
    return pages.stream().filter(page -> page.equals(name) || bareName(page).equals(name)).toList();
  }

  /** The sections whose headings have this word, in the order of the pages. */
  List<Section> sectionsOn(String word) throws IOException {
    Pattern heading = Pattern.compile("(?im)^##+ (.*\\b" + Pattern.quote(word) + "\\b.*)$");
    List<Section> sections = new ArrayList<>();
    for (String page : pages) {
      heading
          .matcher(read(page))
          .results()
          .forEach(h -> sections.add(new Section(page, h.group(1))));
    }
    return sections;
  }

  String read(String page) throws IOException {
    return Files.readString(root.resolve(page + ".md"));
  }
}
