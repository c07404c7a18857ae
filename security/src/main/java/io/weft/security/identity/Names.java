package io.weft.security.identity;

import java.util.regex.Pattern;

/** Restricts node and cluster names to those usable in DNS, certificates and shells. */
public final class Names {
  private static final Pattern NAME =
      Pattern.compile("[A-Za-z0-9](?:[A-Za-z0-9._-]{0,61}[A-Za-z0-9])?");

  private Names() {}

  /**
   * Validates and returns a name.
   *
   * @param what the subject of the error message, such as "node name"
   * @throws IllegalArgumentException unless it has 1 to 63 letters, digits, dots, dashes and
   *     underscores, and begins and ends with a letter or digit
   */
  public static String check(String what, String name) {
    if (!NAME.matcher(name).matches()) {
      String shown = name.length() <= 80 ? name : name.substring(0, 80) + "...";
      throw new IllegalArgumentException(
          "'"
              + shown
              + "' is not a valid "
              + what
              + ": use 1 to 63 letters, digits, dots, dashes and underscores, beginning and ending with"
              + " a letter or digit");
    }
    return name;
  }
}
