package io.weft.overlay.input;

import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.reader.StreamReader;

/** Limits SnakeYAML's lookahead, whose cost is quadratic in the length of a word or comment. */
final class BoundedReader extends StreamReader {
  private static final int MAX_LOOKAHEAD = 1 << 17;

  BoundedReader(String text) {
    super(text);
  }

  /** Lifts SnakeYAML's limit of 3 MiB on a document. Each kind of file has its own. */
  static LoaderOptions options() {
    LoaderOptions options = new LoaderOptions();
    options.setCodePointLimit(Integer.MAX_VALUE);
    return options;
  }

  @Override
  public int peek(int index) {
    if (index > MAX_LOOKAHEAD) {
      throw new InputException(
          getLine() + 1,
          "a value or comment is longer than " + MAX_LOOKAHEAD + " characters; shorten it");
    }
    return super.peek(index);
  }
}
