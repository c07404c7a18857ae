package io.weft.overlay.input;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/**
 * Turns a syntax error into advice on how to write the line. The parser only says which token it
 * expected, and often notices a mistake on a later line. This class never runs on valid YAML.
 */
final class YamlMistakes {
  /** What precedes a value: the indentation, the dashes of lists, and a key. */
  private static final Pattern LEAD = Pattern.compile("\\s*+(?:- ++)*+([^\\s:]++:\\s++)?");

  private static final Pattern COMMENT = Pattern.compile("\\s#");

  private static final Pattern IPV6_PORT =
      Pattern.compile("(?<![\"'])\\[[0-9a-fA-F:.]{2,45}]:[0-9]+");

  /** A line whose value opens a quote and does not close it. */
  private static final Pattern OPEN_QUOTE = Pattern.compile("[^#\"']*[:-] +(\"[^\"]*|'[^']*)");

  private static final String UNCLOSED =
      "the quote is never closed; end the value with the same quote";

  private final String text;

  YamlMistakes(String text) {
    this.text = text;
  }

  InputException explain(MarkedYAMLException e) {
    String context = Objects.requireNonNullElse(e.getContext(), "");
    String problem = String.valueOf(e.getProblem());
    String original = (context.isEmpty() ? "" : context + ", ") + problem;
    Mark at = e.getProblemMark();
    if (at == null) {
      return invalid(1, original);
    }
    Mark start = Objects.requireNonNullElse(e.getContextMark(), at);
    if (before(at).isBlank() && (before(at) + after(at)).matches("(?s) *\t.*")) {
      return invalid(at, "the line is indented with a TAB; indent with spaces");
    }
    if (after(at).startsWith("```")) {
      return invalid(at, "remove the Markdown fence (```) around the text");
    }
    if (context.contains("an alias") || context.contains("an anchor")) {
      return reserved(start);
    }
    if (problem.contains("cannot start any token")
        || problem.contains("sequence entries are not allowed")
        || (context.contains("a block scalar") && start.getLine() == at.getLine())) {
      return reserved(context.contains("a block scalar") ? start : at);
    }
    if (problem.contains("escape")) {
      return invalid(at, problem + "; write a backslash as \\\\, or use single quotes");
    }
    if (context.contains("a quoted scalar")) {
      return invalid(start, UNCLOSED);
    }
    if (context.contains("a simple key")) {
      return invalid(
          start, "expected 'key: value', with a space after the colon, or '- item' in a list");
    }
    if (problem.contains("mapping values are not allowed")) {
      return colon(at);
    }
    if (IPV6_PORT.matcher(before(at) + after(at)).find()) {
      return collectionAsKey(at);
    }
    if (context.contains("a flow")) {
      return flow(start, at, original);
    }
    if (context.contains("a block") && before(at).isBlank()) {
      return invalid(
          at,
          "the indentation does not fit the block that starts on line %d, column %d; align the keys of a mapping, and the '- ' of a list's items"
              .formatted(start.getLine() + 1, start.getColumn() + 1));
    }
    return context.contains("a block") ? trailingText(start, at) : invalid(at, original);
  }

  /** A '[' or '{' that was meant as text, as in an IPv6 address with a port. */
  InputException collectionAsKey(Mark at) {
    Matcher address = IPV6_PORT.matcher(before(at) + after(at));
    return invalid(
        at,
        address.find()
            ? "a value that begins with '[' needs quotes; write " + quoted(address.group())
            : "a key must be a single value; put text that begins with '{' or '[' in double quotes");
  }

  /** An unclosed quote runs up to the next one, so the mistake may be on an earlier line. */
  private InputException trailingText(Mark block, Mark at) {
    List<String> lines = text.substring(0, offset(at) - before(at).length()).lines().toList();
    for (int i = lines.size() - 1; i >= block.getLine(); i--) {
      if (OPEN_QUOTE.matcher(lines.get(i)).matches()) {
        return invalid(i + 1, UNCLOSED);
      }
    }
    return invalid(at, "unexpected text in the value; " + quote(at));
  }

  private InputException reserved(Mark at) {
    return invalid(
        at,
        "a value that begins with '%s' needs quotes; %s"
            .formatted(after(at).isEmpty() ? "" : after(at).substring(0, 1), quote(at)));
  }

  /** A second colon on a line, or a key that the parser took for more of the previous value. */
  private InputException colon(Mark at) {
    Matcher lead = LEAD.matcher(before(at));
    return lead.lookingAt() && lead.group(1) != null
        ? invalid(at, "the value contains ': '; %s, or give each key a line".formatted(quote(at)))
        : invalid(
            at,
            "this key continues the previous line's value; align it with the other keys, or check that the previous key has a colon and a space after it");
  }

  private InputException flow(Mark start, Mark at, String original) {
    if (itemStart(before(at)) >= 0 && !after(at).isBlank() && !after(at).matches("[\\]},].*")) {
      return invalid(at, "unexpected text in the value; " + quote(at) + ", or add a comma");
    }
    return invalid(
        at,
        "%s; separate items with one comma, and close each '[' and '{' from line %d on"
            .formatted(original, start.getLine() + 1));
  }

  /** Advice that shows the value around the mark in quotes. */
  String quote(Mark at) {
    String before = before(at);
    String after = COMMENT.split(after(at), 2)[0];
    int item = itemStart(before);
    String head = before.substring(Math.max(item, 0));
    Matcher lead = LEAD.matcher(head);
    String value =
        head.substring(lead.lookingAt() ? lead.end() : 0)
            + (item < 0 ? after : after.split("[,\\]}]", 2)[0]);
    return "write " + quoted(value.strip().replaceFirst("^([\"'])(.*)\\1$", "$2"));
  }

  static String quoted(String value) {
    return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  /** Where the current item of an open '[' or '{' starts, or -1 if none is open. */
  private static int itemStart(String line) {
    Deque<Integer> starts = new ArrayDeque<>();
    for (int i = 0; i < line.length(); i++) {
      char c = line.charAt(i);
      boolean closed = "]},".indexOf(c) >= 0 && starts.poll() != null;
      if (c == '[' || c == '{' || (c == ',' && closed)) {
        starts.push(i + 1);
      }
    }
    return Objects.requireNonNullElse(starts.peek(), -1);
  }

  private String before(Mark at) {
    int end = offset(at);
    int lineBreak = Math.max(text.lastIndexOf('\n', end - 1), text.lastIndexOf('\r', end - 1));
    return text.substring(lineBreak + 1, end);
  }

  private String after(Mark at) {
    return text.substring(offset(at)).lines().findFirst().orElse("");
  }

  private int offset(Mark at) {
    return text.offsetByCodePoints(
        0, Math.min(at.getIndex(), text.codePointCount(0, text.length())));
  }

  /** Text pasted from a web page often has no-break spaces, which look like ordinary ones. */
  private String noBreakSpace() {
    int at = text.indexOf('\u00a0');
    return at < 0 ? "" : "; check the no-break space (U+00A0) on line " + lineAt(at);
  }

  int lineAt(int index) {
    return (int) text.substring(0, index + 1).lines().count();
  }

  private InputException invalid(Mark at, String problem) {
    String line = before(at) + after(at);
    return invalid(at.getLine() + 1, problem + InputText.pasteHint(line) + noBreakSpace());
  }

  static InputException invalid(int line, String problem) {
    return new InputException(line, "invalid YAML: " + problem);
  }
}
