package com.example.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Comparator;

/** A version of a key's value. Version 0 stands for a key that was never written. */
record Entry(String key, long version, String value) {
  /** Concurrent writers may choose the same version, so the value breaks ties. */
  static final Comparator<Entry> ORDER =
      Comparator.comparingLong(Entry::version).thenComparing(Entry::value);

  byte[] encode() {
    return (version + " " + key.length() + " " + key + value).getBytes(UTF_8);
  }

  static Entry decode(byte[] bytes) {
    String[] parts = new String(bytes, UTF_8).split(" ", 3);
    int keyLength = Integer.parseInt(parts[1]);
    return new Entry(
        parts[2].substring(0, keyLength), Long.parseLong(parts[0]), parts[2].substring(keyLength));
  }
}
