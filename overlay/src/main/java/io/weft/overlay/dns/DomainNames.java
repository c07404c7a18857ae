package io.weft.overlay.dns;

import java.net.InetAddress;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Operations on lower-case domain names without a trailing dot. */
final class DomainNames {
  private static final int MAX_LENGTH = 253;
  private static final Pattern VALID = Pattern.compile("[a-z0-9_-]{1,63}(?:\\.[a-z0-9_-]{1,63})*");
  private static final Pattern REVERSE4 =
      Pattern.compile("(?:(?:25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])\\.){4}in-addr\\.arpa");
  private static final Pattern REVERSE6 = Pattern.compile("(?:[0-9a-f]\\.){32}ip6\\.arpa");

  private DomainNames() {}

  static String normalize(String name) {
    return (name.endsWith(".") ? name.substring(0, name.length() - 1) : name)
        .toLowerCase(Locale.ROOT);
  }

  static boolean isValid(String name) {
    return name.length() <= MAX_LENGTH && VALID.matcher(name).matches();
  }

  /** The labels before {@code domain}: empty for the domain itself, null for a name outside it. */
  static @Nullable String relative(String name, String domain) {
    if (!name.endsWith(domain)) {
      return null;
    }
    int dot = name.length() - domain.length() - 1;
    if (dot < 0) {
      return "";
    }
    return name.charAt(dot) == '.' ? name.substring(0, dot) : null;
  }

  /** The address of a complete in-addr.arpa or ip6.arpa name; null for any other name. */
  static @Nullable InetAddress reverseAddress(String name) {
    if (!name.endsWith(".arpa")) {
      return null;
    }
    List<String> labels = List.of(name.split("\\.", -1));
    if (REVERSE4.matcher(name).matches()) {
      return InetAddress.ofLiteral(String.join(".", labels.subList(0, 4).reversed()));
    }
    if (REVERSE6.matcher(name).matches()) {
      String nibbles = String.join("", labels.subList(0, 32).reversed());
      return InetAddress.ofLiteral(nibbles.replaceAll("(....)(?!$)", "$1:"));
    }
    return null;
  }
}
