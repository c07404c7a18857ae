package io.weft.vxlan.desired;

import java.net.IDN;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Validates and normalizes the pattern of a {@link DomainPeer}. */
final class DomainSyntax {
  private static final int MAX_NAME = 253;
  private static final int MAX_LABEL = 63;
  private static final Pattern ADDRESS =
      Pattern.compile("([0-9][0-9.*]*|\\[?[0-9a-f]*:[0-9a-f]*:[0-9a-f:.]*]?)([/:][0-9]+)?");

  /**
   * The characters that IDNA 2003, which the JDK implements, and IDNA 2008 map to different
   * domains.
   */
  private static final Pattern IDNA_DEVIATIONS =
      Pattern.compile("[\\xdf\\x{3c2}\\x{200c}\\x{200d}]");

  private DomainSyntax() {}

  static String normalize(String text) {
    String name = toAscii(text).toLowerCase(Locale.ROOT);
    name = name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
    if (name.startsWith("**.") && name.lastIndexOf('*') == 1) {
      name = name.substring(1);
    }
    String defect = defect(name);
    if (defect != null) {
      throw new IllegalArgumentException("domain '" + text + "' " + defect);
    }
    return name;
  }

  /** The leading wildcard that stands for one or more labels, or "" if there is none. */
  static String subdomainPrefix(String pattern) {
    if (pattern.startsWith("**.")) {
      return "**.";
    }
    return pattern.startsWith("*.") && pattern.lastIndexOf('*') == 0 ? "*." : "";
  }

  static boolean isNameCharacter(int c) {
    return c < 128 && (Character.isLetterOrDigit(c) || c == '-' || c == '_' || c == '.');
  }

  private static String toAscii(String text) {
    if (text.chars().allMatch(c -> c < 128)) {
      return text;
    }
    String unclear = "domain '" + text + "' has no unambiguous ASCII form; write its xn-- form";
    // IDNA 2003 also encodes symbols, such as the typographic quotes and dashes of pasted text.
    if (text.codePoints().anyMatch(DomainSyntax::isTypographic)) {
      throw new IllegalArgumentException(
          "domain '" + text + "' has a typographic quote or dash; retype it in ASCII");
    }
    if (IDNA_DEVIATIONS.matcher(text).find()) {
      throw new IllegalArgumentException(unclear);
    }
    try {
      return IDN.toASCII(text);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(unclear, e);
    }
  }

  private static boolean isTypographic(int c) {
    return c >= 0x2010 && c <= 0x201f;
  }

  private static @Nullable String defect(String name) {
    if (name.length() > MAX_NAME) {
      return "is longer than " + MAX_NAME + " characters; check for a missing comma";
    }
    if (ADDRESS.matcher(name).matches()) {
      return "is an address; put it under 'cidr'";
    }
    if (name.contains("/") || name.contains("@")) {
      return "is a URL; give only the host name, as in example.com";
    }
    if (name.contains(":")) {
      return "has a port; put it under 'ports', as in [tcp/443]";
    }
    if (name.equals("*") || name.equals("**")) {
      return "would match every name; to allow any destination, omit 'domain'";
    }
    if (name.startsWith(".")) {
      return "begins with a dot; for subdomains, write \"*" + name + "\"";
    }
    String fixed = name.substring(subdomainPrefix(name).length());
    if (fixed.contains("**")) {
      return "has a misplaced wildcard; ** must be the whole first label, as in \"**.example.com\"";
    }
    if (fixed.lastIndexOf('*') > fixed.lastIndexOf('.', fixed.lastIndexOf('.') - 1)) {
      return "has a misplaced wildcard; in the last two labels, * would match other owners' domains";
    }
    if (!fixed.chars().allMatch(c -> c == '*' || isNameCharacter(c))) {
      return "may have only letters, digits, '-', '_' and '.'; list several as [a.example, b.example]";
    }
    for (String label : fixed.split("\\.", -1)) {
      if (label.isEmpty() || label.length() > MAX_LABEL) {
        return "needs 1 to " + MAX_LABEL + " characters in each label, as in example.com";
      }
    }
    return null;
  }
}
