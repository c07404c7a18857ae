package io.weft.node.dashboard;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A static file of the page, and its media type. */
public record DashboardAsset(String type, String text) {
  private static final Pattern NAME = Pattern.compile("[a-z]+\\.([a-z]+)");
  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");

  /** Loads an asset; empty if there is no such file. */
  public static Optional<DashboardAsset> load(String name) throws IOException {
    Matcher parts = NAME.matcher(name);
    String type = parts.matches() ? TYPES.get(parts.group(1)) : null;
    if (type == null) {
      return Optional.empty();
    }
    try (InputStream in = DashboardAsset.class.getResourceAsStream(name)) {
      return in == null
          ? Optional.empty()
          : Optional.of(
              new DashboardAsset(type, new String(in.readAllBytes(), StandardCharsets.UTF_8)));
    }
  }
}
