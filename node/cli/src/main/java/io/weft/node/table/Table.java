package io.weft.node.table;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Rows under headers, each column as wide as its widest cell. */
public final class Table {
  private static final String GAP = "  ";

  /**
   * Matches control characters, so that untrusted text such as labels cannot control the terminal.
   */
  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}\\u2028\\u2029]");

  private final List<String> headers;
  private final List<List<String>> rows = new ArrayList<>();

  /** An empty table. */
  public Table(String... headers) {
    this.headers = List.of(headers);
  }

  /** Sanitizes text so that it contains no terminal control characters. */
  public static String printable(String text) {
    return CONTROL.matcher(text).replaceAll("?");
  }

  /** Adds a row; null is printed as "-". */
  public Table row(@Nullable Object... cells) {
    if (cells.length != headers.size()) {
      throw new IllegalArgumentException(
          cells.length + " cells for " + headers.size() + " columns");
    }
    List<String> texts = new ArrayList<>(cells.length);
    for (Object cell : cells) {
      String text = cell == null ? "" : cell.toString();
      texts.add(text.isEmpty() ? "-" : printable(text));
    }
    rows.add(texts);
    return this;
  }

  /** As {@link #format()}, but wraps the widest cells so that no line exceeds {@code columns}. */
  public String format(int columns) {
    int[] widths = widths();
    for (int excess = IntStream.of(widths).sum() + GAP.length() * (widths.length - 1) - columns;
        excess > 0;
        excess--) {
      // The first column may be twice as wide as the others, since it holds the name.
      int widest = 0;
      for (int i = 1; i < widths.length; i++) {
        widest = widths[i] >= widths[widest] / (widest == 0 ? 2 : 1) ? i : widest;
      }
      widths[widest]--;
    }
    Table wrapped = new Table(headers.toArray(String[]::new));
    for (List<String> row : rows) {
      List<Iterator<String>> cells =
          IntStream.range(0, widths.length).mapToObj(i -> wrap(row.get(i), widths[i])).toList();
      while (cells.stream().anyMatch(Iterator::hasNext)) {
        wrapped.rows.add(cells.stream().map(cell -> cell.hasNext() ? cell.next() : "").toList());
      }
    }
    return wrapped.format();
  }

  /** Breaks text between list items if possible, or else after punctuation, or else anywhere. */
  private static Iterator<String> wrap(String text, int width) {
    return Pattern.compile(
            ".{1,%1$d}$|.{0,%2$d}[, ]|.{0,%2$d}[=/._-]|.{%1$d}".formatted(width, width - 1))
        .matcher(text)
        .results()
        .map(line -> line.group().strip())
        .iterator();
  }

  /** The table as lines without trailing blanks, each ended by a line feed. */
  public String format() {
    int[] widths = widths();
    StringBuilder out = new StringBuilder();
    line(headers, widths, out);
    rows.forEach(row -> line(row, widths, out));
    return out.toString();
  }

  private int[] widths() {
    int[] widths = headers.stream().mapToInt(String::length).toArray();
    rows.forEach(row -> Arrays.setAll(widths, i -> Math.max(widths[i], row.get(i).length())));
    return widths;
  }

  private static void line(List<String> cells, int[] widths, StringBuilder out) {
    StringBuilder line = new StringBuilder();
    for (int i = 0; i < widths.length; i++) {
      line.append(i == 0 ? "" : GAP).append(cells.get(i));
      line.repeat(' ', widths[i] - cells.get(i).length());
    }
    out.append(line.toString().stripTrailing()).append('\n');
  }
}
