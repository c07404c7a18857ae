package io.weft.overlay.dns;

/** The query types that a zone distinguishes. */
public enum QueryType {
  A,
  AAAA,
  CNAME,
  MX,
  PTR,
  SRV,
  TXT,
  ANY,
  OTHER;

  /** The type that has this number on the wire. */
  public static QueryType of(int code) {
    return switch (code) {
      case 1 -> A;
      case 5 -> CNAME;
      case 12 -> PTR;
      case 15 -> MX;
      case 16 -> TXT;
      case 28 -> AAAA;
      case 33 -> SRV;
      case 255 -> ANY;
      default -> OTHER;
    };
  }
}
