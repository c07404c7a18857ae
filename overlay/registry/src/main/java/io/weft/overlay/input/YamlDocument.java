package io.weft.overlay.input;

import java.util.List;

/**
 * A parsed YAML file.
 *
 * @param root {@link YamlNode.Nothing} if the file is empty
 * @param duplicates repeated keys; left to the caller because a configuration may repeat a section
 */
public record YamlDocument(YamlNode root, List<Duplicate> duplicates) {
  /** A key that appears again in the same mapping. */
  public record Duplicate(int line, String key, int firstLine) {
    /** The error message. */
    public String message() {
      return "'"
          + key
          + "' is already set on line "
          + firstLine
          + "; keep one, or begin a new list item with '- '";
    }
  }

  /**
   * Parses one document, resolving aliases and merge keys.
   *
   * @throws InputException if the syntax is invalid or a limit is exceeded
   */
  public static YamlDocument parse(String text) {
    return YamlReader.read(text, false);
  }

  /** Like {@link #parse}, but the root is a sequence of all the documents that are not empty. */
  public static YamlDocument parseAll(String text) {
    return YamlReader.read(text, true);
  }
}
