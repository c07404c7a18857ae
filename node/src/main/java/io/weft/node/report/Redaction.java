package io.weft.node.report;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Hides secrets in text that users control. Weft's own keys are never collected. */
public final class Redaction {
  public static final String MASK = "[redacted]";
  private static final Pattern SENSITIVE_KEY =
      Pattern.compile(
          "(?i)secret|passw|pwd|pass\\b|token|key|auth(?!ors?\\b)|credential|dsn|webhook");

  /** Any URL, {@code user:password@host}, a credential among settings, or a long opaque string. */
  private static final Pattern SENSITIVE_VALUE =
      Pattern.compile("://|:\\S+@|[\\w+=]{24}|(" + SENSITIVE_KEY + ")\\w*[\"\\s=:]");

  /** A join token's secret, the password in a URL, a health check's path, or a private key. */
  private static final Pattern SECRET =
      Pattern.compile(
          "(?<=[a-z2-7]{10}\\.)[a-z2-7]{32}(?=\\.[0-9a-f])"
              + "|(?<=://)[^\\s\"/@]+(?=@)"
              + "|(?<=http:[0-9]{1,5}/)[^\\s\"\\\\]+"
              + "|-----BEGIN [A-Z ]*PRIVATE KEY-----[^-\"]*");

  private Redaction() {}

  public static String text(String text) {
    return SECRET.matcher(text).replaceAll(MASK);
  }

  /** A label's value, unless it looks like a credential. */
  public static String label(String key, String value) {
    return SENSITIVE_KEY.matcher(key).find() || SENSITIVE_VALUE.matcher(value).find()
        ? MASK
        : text(value);
  }

  /** Masks user events, and the values of all labels except those that {@code needed} accepts. */
  static void json(JsonNode node, Predicate<String> needed) {
    if (node.get("labels") instanceof ObjectNode labels) {
      for (var label : List.copyOf(labels.properties())) {
        String key = label.getKey();
        labels.put(key, needed.test(key) ? label(key, label.getValue().asString("")) : MASK);
      }
    }
    if (node instanceof ObjectNode event && event.path("user").isObject()) {
      event.put("user", MASK).put("cause", MASK);
    }
    node.forEach(child -> json(child, needed));
  }
}
