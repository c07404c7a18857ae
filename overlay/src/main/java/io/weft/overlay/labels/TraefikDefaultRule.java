package io.weft.overlay.labels;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The rule of a router whose labels have none: a Go template that inserts names, or empty. */
public record TraefikDefaultRule(String template) {
  static final String STANDARD = "Host(`{{ normalize .Name }}`)";

  private static final Pattern ACTION =
      Pattern.compile("\\{\\{ *(normalize +)?\\.(Container)?Name *}}");

  public TraefikDefaultRule {
    TraefikType.TEXT.parse("defaultRule", template);
    if (ACTION.matcher(template).replaceAll("").contains("{{")) {
      throw new IllegalArgumentException(
          "defaultRule can insert only {{ .Name }} and {{ .ContainerName }}, with or without normalize");
    }
  }

  String apply(String name, String container) {
    return ACTION
        .matcher(template)
        .replaceAll(action -> {
          String value = action.group(2) == null ? name : container;
          return Matcher.quoteReplacement(action.group(1) == null ? value : normalize(value));
        });
  }

  static String normalize(String name) {
    return name.replaceAll("[^\\p{L}\\p{N}]+", " ").strip().replace(' ', '-');
  }
}
