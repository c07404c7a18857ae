package io.weft.overlay.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * The data of a record that the resolver serves without interpreting it. As with {@link DnsSyntax},
 * parsing must never become stricter.
 *
 * @param text the canonical spelling
 * @param wire the RDATA, without compressed names
 */
public record DnsData(int code, String text, ByteString wire) {
  private static final Pattern TOKEN = Pattern.compile("\"[^\"]*\"(?!\\S)|\\S+");
  private static final int MAX_STRING_BYTES = 255;

  /** No type, DNAME and OPT. Codes 128 to 255 are not data either (RFC 6895, section 3.1). */
  private static final Set<Integer> NOT_DATA = Set.of(0, 39, 41);

  /** Parses a value; {@code qualify} completes the names in its wire form. */
  static DnsData parse(DnsRecordSet.Type type, String text, UnaryOperator<String> qualify) {
    if (text.chars().anyMatch(Character::isISOControl)) {
      throw new IllegalArgumentException("a " + type + " value cannot have control characters");
    }
    List<String> fields = List.of(type.form().split(" ", -1));
    List<String> tokens = TOKEN.matcher(text).results().map(MatchResult::group).toList();
    if (tokens.size() != fields.size()) {
      throw DnsSyntax.invalid(
          text, "does not fit type %s; use '%s' in quotes".formatted(type, type.form()));
    }
    if (type == DnsRecordSet.Type.RR) {
      return generic(tokens.getFirst(), tokens.getLast());
    }
    var wire = new ByteArrayOutputStream();
    var canonical = new StringJoiner(" ");
    for (int i = 0; i < fields.size(); i++) {
      String field = fields.get(i);
      String token = tokens.get(i);
      canonical.add(
          switch (field) {
            case "CRITICAL" -> number(field, token, 1, wire);
            case "ORDER", "PREFERENCE" -> number(field, token, 2, wire);
            case "SERIAL", "REFRESH", "RETRY", "EXPIRE", "MINIMUM" -> number(field, token, 4, wire);
            case "FLAGS", "SERVICE", "REGEXP" -> string(token, true, wire);
            case "VALUE" -> string(token, false, wire);
            case "TAG" -> tag(token, wire);
            default -> name(token, qualify, wire);
          });
    }
    return new DnsData(type.code(), canonical.toString(), ByteString.copyFrom(wire.toByteArray()));
  }

  /** Data of any type, as in RFC 3597. */
  private static DnsData generic(String number, String hex) {
    int code = DnsSyntax.number("type code", number, 1);
    if (NOT_DATA.contains(code) || (code >= 128 && code <= 255)) {
      throw DnsSyntax.invalid(number, "is not a type that Weft can serve; give another code");
    }
    for (DnsRecordSet.Type known : DnsRecordSet.Type.values()) {
      if (known.code() == code) {
        throw DnsSyntax.invalid(number, "is the code of " + known + "; use that type");
      }
    }
    String digits = Ascii.toLowerCase(hex.replace(":", ""));
    if (digits.length() % 2 != 0 || !digits.matches("[0-9a-f]+")) {
      throw DnsSyntax.invalid(hex, "is not hexadecimal data; give two digits per byte");
    }
    return new DnsData(
        code, code + " " + digits, ByteString.copyFrom(HexFormat.of().parseHex(digits)));
  }

  private static String number(String field, String token, int bytes, ByteArrayOutputStream wire) {
    long max = (1L << (Byte.SIZE * bytes)) - 1;
    long value = token.matches("[0-9]{1,10}") ? Long.parseLong(token) : -1;
    if (value < 0 || value > max) {
      throw DnsSyntax.invalid(token, "does not fit " + field + "; use 0 to " + max);
    }
    for (int i = bytes - 1; i >= 0; i--) {
      wire.write((int) (value >> (Byte.SIZE * i)));
    }
    return Long.toString(value);
  }

  private static String tag(String token, ByteArrayOutputStream wire) {
    if (!token.matches("[A-Za-z0-9]{1,15}")) {
      throw DnsSyntax.invalid(token, "is not a CAA tag; use one such as issue or iodef");
    }
    String tag = Ascii.toLowerCase(token);
    var _ = string(tag, true, wire);
    return tag;
  }

  private static String string(String token, boolean withLength, ByteArrayOutputStream wire) {
    String text = token.matches("\".*\"") ? token.substring(1, token.length() - 1) : token;
    byte[] bytes = text.getBytes(UTF_8);
    if (text.contains("\"") || bytes.length > MAX_STRING_BYTES) {
      throw DnsSyntax.invalid(token, "is not a string; use up to 255 bytes without inner quotes");
    }
    if (withLength) {
      wire.write(bytes.length);
    }
    wire.writeBytes(bytes);
    return '"' + text + '"';
  }

  private static String name(
      String token, UnaryOperator<String> qualify, ByteArrayOutputStream wire) {
    String name = token.equals(".") ? token : DnsSyntax.target(token);
    if (!name.equals(".")) {
      for (String label : qualify.apply(name).split("\\.", -1)) {
        var _ = string(label, true, wire);
      }
    }
    wire.write(0);
    return name;
  }
}
