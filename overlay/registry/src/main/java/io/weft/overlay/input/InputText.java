package io.weft.overlay.input;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.reader.UnicodeReader;

/** Decodes user-supplied files, and makes their content safe to quote in errors. */
public final class InputText {
  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cn}\\p{Zl}\\p{Zp}]");
  private static final int MAX_EXCERPT = 1_000;
  private static final int KIB = 1_024;

  private InputText() {}

  /**
   * Reads UTF-8, or UTF-16 with a byte order mark. The limit also holds for pipes.
   *
   * @throws InputException if the file is too large or is not text; the message follows its name
   */
  public static String read(Path file, int maxKib) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return read(in, maxKib);
    }
  }

  /** Like {@link #read(Path, int)}, leaving the stream open. */
  public static String read(InputStream in, int maxKib) throws IOException {
    byte[] bytes = in.readNBytes(maxKib * KIB + 1);
    if (bytes.length > maxKib * KIB) {
      String limit = maxKib % KIB == 0 ? maxKib / KIB + " MiB" : maxKib + " KiB";
      throw new InputException(1, "is too long: the limit is " + limit);
    }
    try (Reader reader = new UnicodeReader(new ByteArrayInputStream(bytes))) {
      return reader.readAllAsString();
    } catch (CharacterCodingException _) {
      throw new InputException(1, "is not UTF-8 text; save it as UTF-8");
    }
  }

  /** Escapes control and invisible characters, as in a double-quoted YAML string. */
  public static String escape(String text) {
    return CONTROL
        .matcher(text)
        .replaceAll(match -> Matcher.quoteReplacement(escape(match.group().codePointAt(0))));
  }

  private static String escape(int character) {
    return switch (character) {
      case '\n' -> "\\n";
      case '\r' -> "\\r";
      case '\t' -> "\\t";
      default ->
          Character.isBmpCodePoint(character)
              ? "\\u%04x".formatted(character)
              : "\\U%08x".formatted(character);
    };
  }

  /** Advice on the characters that word processors and editors add to text; empty without any. */
  public static String pasteHint(String text) {
    if (text.chars().anyMatch(InputText::isCurlyQuote)) {
      return "; replace the curly quotes with straight ones (\")";
    }
    return text.contains("\uFEFF") ? "; remove the byte order mark (U+FEFF) before it" : "";
  }

  public static boolean isCurlyQuote(int character) {
    return character >= '\u2018' && character <= '\u201F';
  }

  /** An error about input as one printable line, with a {@link #pasteHint} if it needs one. */
  public static String error(String message) {
    String hint = pasteHint(message);
    return excerpt(message.contains(hint) ? message : message + hint);
  }

  /** Escapes a message and drops the middle of a long one, keeping its location and remedy. */
  public static String excerpt(String message) {
    int length = message.length();
    return escape(
        length <= 2 * MAX_EXCERPT
            ? message
            : message.substring(0, MAX_EXCERPT) + "..." + message.substring(length - MAX_EXCERPT));
  }
}
