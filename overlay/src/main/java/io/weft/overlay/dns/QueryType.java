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
  OTHER
}
