package io.weft.node.cli;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The manual's pages, in a checkout or an installation. Messages cite them as in "guides/dns". */
final class Manual {
  private static final Pattern PAGE = Pattern.compile("([a-z]+/)?[A-Za-z-]+");
  private static final String INDEX = "manual";

  private Manual() {}

  /** Whether a word can only be the name of a page, and not of a command. */
  static boolean isPage(String word) {
    return word.contains("/") || word.equals(INDEX);
  }

  /** The page's Markdown. The name may also be written as in a link, with "docs/" and ".md". */
  static Optional<String> read(String word) {
    String name = word.equals(INDEX) ? "README" : word.replaceAll("^docs/|\\.md$", "");
    if (!PAGE.matcher(name).matches()) {
      return Optional.empty();
    }
    Path home = Path.of(System.getProperty("weft.home", "."));
    return Stream.of("docs", "../share/weft/docs")
        .map(directory -> home.resolve(directory).resolve(name + ".md"))
        .filter(Files::isRegularFile)
        .findFirst()
        .map(Manual::text);
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file, e);
    }
  }
}
