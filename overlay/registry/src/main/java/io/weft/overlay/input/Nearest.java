package io.weft.overlay.input;

import java.util.Collection;
import java.util.Optional;

/** Suggests corrections for misspelled words. */
public final class Nearest {
  /** A suggestion may need at most one edit per this many letters. */
  private static final int LETTERS_PER_EDIT = 3;

  private static final int MAX_LENGTH = 100;

  private Nearest() {}

  /** {@code "; did you mean 'x'?"}, or empty. */
  public static String hint(String word, Collection<String> known) {
    return of(word, known).map(best -> "; did you mean '" + best + "'?").orElse("");
  }

  /** The known word that is nearest, if it is near enough to have been meant. */
  public static Optional<String> of(String word, Collection<String> known) {
    String best = "";
    int bestDistance = Integer.MAX_VALUE;
    for (String candidate : known) {
      // A key under a wrong section, or none, is compared by its last part as well.
      int distance = Math.min(distance(word, candidate), 1 + distance(last(word), last(candidate)));
      if (distance < bestDistance) {
        best = candidate;
        bestDistance = distance;
      }
    }
    boolean near = bestDistance <= Math.max(1, last(word).length() / LETTERS_PER_EDIT);
    return near ? Optional.of(best) : Optional.empty();
  }

  private static String last(String path) {
    return path.substring(path.lastIndexOf('.') + 1);
  }

  /** The case-insensitive edit distance, with transpositions. */
  private static int distance(String a, String b) {
    if (a.length() > MAX_LENGTH || b.length() > MAX_LENGTH) {
      return Integer.MAX_VALUE / 2;
    }
    int[] beforePrevious = new int[b.length() + 1];
    int[] previous = new int[b.length() + 1];
    for (int j = 0; j <= b.length(); j++) {
      previous[j] = j;
    }
    for (int i = 1; i <= a.length(); i++) {
      int[] current = new int[b.length() + 1];
      current[0] = i;
      for (int j = 1; j <= b.length(); j++) {
        boolean same =
            Character.toLowerCase(a.charAt(i - 1)) == Character.toLowerCase(b.charAt(j - 1));
        current[j] =
            Math.min(previous[j - 1] + (same ? 0 : 1), 1 + Math.min(previous[j], current[j - 1]));
        if (i > 1
            && j > 1
            && a.charAt(i - 1) == b.charAt(j - 2)
            && a.charAt(i - 2) == b.charAt(j - 1)) {
          current[j] = Math.min(current[j], beforePrevious[j - 2] + 1);
        }
      }
      beforePrevious = previous;
      previous = current;
    }
    return previous[b.length()];
  }
}
