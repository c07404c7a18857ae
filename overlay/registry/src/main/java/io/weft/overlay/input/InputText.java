package io.weft.overlay.input;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Decodes user-supplied files, and makes their content safe to quote in errors. */
public final class InputText {
  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cn}\\p{Zl}\\p{Zp}]");
  private static final int MAX_EXCERPT = 1_000;
  private static final int KIB = 1_024;

  private InputText() {}

  /**
   * Reads UTF-8, or UTF-16 or UTF-32 with a byte order mark. The limit also holds for pipes.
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
    Charset charset = charset(bytes);
    try {
      String text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      return text.startsWith("\uFEFF") ? text.substring(1) : text;
    } catch (CharacterCodingException _) {
      throw new InputException(1, "is not " + charset + " text");
    }
  }

  private static Charset charset(byte[] bytes) {
    String start = HexFormat.of().formatHex(bytes, 0, Math.min(4, bytes.length));
    if (start.equals("fffe0000") || start.equals("0000feff")) {
      return StandardCharsets.UTF_32;
    }
    return start.startsWith("fffe") || start.startsWith("feff")
        ? StandardCharsets.UTF_16
        : StandardCharsets.UTF_8;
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
