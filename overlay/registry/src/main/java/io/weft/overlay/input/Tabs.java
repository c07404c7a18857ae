package io.weft.overlay.input;

import org.yaml.snakeyaml.scanner.Scanner;
import org.yaml.snakeyaml.scanner.ScannerException;
import org.yaml.snakeyaml.scanner.ScannerImpl;
import org.yaml.snakeyaml.tokens.Token;

/** YAML allows tabs between tokens, as in tab-indented JSON, but SnakeYAML rejects them. */
final class Tabs {
  private Tabs() {}

  /** Replaces tabs with spaces, except in scalars and in block indentation, where they matter. */
  static String replaceSeparators(String text) {
    String spaced = text.replace('\t', ' ');
    int[] original = text.codePoints().toArray();
    int[] result = spaced.codePoints().toArray();
    Scanner scanner = new ScannerImpl(new BoundedReader(spaced), BoundedReader.options());
    int flowDepth = 0;
    int end = 0;
    try {
      while (!scanner.checkToken(Token.ID.StreamEnd)) {
        Token token = scanner.getToken();
        int start = token.getStartMark().getIndex();
        int lineStart = start - token.getStartMark().getColumn();
        if (token.getEndMark().getIndex() > start) {
          int from = flowDepth == 0 && lineStart >= end ? lineStart : start;
          end = token.getEndMark().getIndex();
          System.arraycopy(original, from, result, from, end - from);
        }
        switch (token.getTokenId()) {
          case FlowMappingStart, FlowSequenceStart -> flowDepth++;
          case FlowMappingEnd, FlowSequenceEnd -> flowDepth--;
          default -> {}
        }
      }
    } catch (ScannerException _) {
      // Leave the rest as it is, for the parser to report.
      System.arraycopy(original, end, result, end, original.length - end);
    }
    return new String(result, 0, result.length);
  }
}
