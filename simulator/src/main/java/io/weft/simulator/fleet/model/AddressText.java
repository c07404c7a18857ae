package io.weft.simulator.fleet.model;

import io.weft.gossip.IpText;
import java.net.InetAddress;
import java.util.regex.Pattern;

/** Canonicalizes the addresses in diagnostics, which often quote whole records and lists. */
public final class AddressText {
  /** As {@link InetAddress} prints them: after a slash, and IPv6 uncompressed. */
  private static final Pattern JAVA_FORM =
      Pattern.compile(
          "(?<![\\w.:])/?((?:\\d{1,3}\\.){3}\\d{1,3}|(?:[0-9a-f]{1,4}:){7}[0-9a-f]{1,4})(?!:?\\w)");

  private AddressText() {}

  public static String canonical(String text) {
    return JAVA_FORM.matcher(text).replaceAll(match -> literal(match.group(1)));
  }

  private static String literal(String address) {
    return address.contains(":") ? IpText.of(InetAddress.ofLiteral(address)) : address;
  }
}
