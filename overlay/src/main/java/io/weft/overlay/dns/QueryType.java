package io.weft.overlay.dns;

/** A query's type. {@link #of} returns these constants for their codes, so they compare with ==. */
public final class QueryType {
  public static final QueryType A = new QueryType(1);
  public static final QueryType CNAME = new QueryType(5);
  public static final QueryType PTR = new QueryType(12);
  public static final QueryType MX = new QueryType(15);
  public static final QueryType TXT = new QueryType(16);
  public static final QueryType AAAA = new QueryType(28);
  public static final QueryType SRV = new QueryType(33);
  public static final QueryType SVCB = new QueryType(64);
  public static final QueryType HTTPS = new QueryType(65);
  public static final QueryType ANY = new QueryType(255);

  /** A type that no record has. */
  public static final QueryType OTHER = new QueryType(0);

  private static final QueryType[] KNOWN = {A, AAAA, CNAME, PTR, MX, TXT, SRV, SVCB, HTTPS, ANY};

  private final int code;

  private QueryType(int code) {
    this.code = code;
  }

  /** The type that has this number on the wire. */
  public static QueryType of(int code) {
    for (QueryType type : KNOWN) {
      if (type.code == code) {
        return type;
      }
    }
    return new QueryType(code);
  }

  public int code() {
    return code;
  }

  boolean selects(ZoneRecord record) {
    return this == ANY || record.type().code == code;
  }

  /** Whether an answer can tell a client which address to connect to. */
  boolean locatesHost() {
    return this == A || this == AAAA || this == HTTPS || this == SVCB || this == ANY;
  }

  @Override
  public String toString() {
    return "TYPE" + code;
  }
}
