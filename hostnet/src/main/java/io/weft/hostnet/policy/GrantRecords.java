package io.weft.hostnet.policy;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetElement;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Stores grants for the next agent, in sets that no rule reads. They change in the same transaction
 * as the permissions, so a crash cannot separate the two.
 *
 * <pre>
 * grant-owners         endpoint digest
 * grant-records.v4/v6  endpoint digest, name digest, expiry, address
 * grant-dormant.v4/v6  the same, for answers that no rule allows
 * grant-names          name digest, offset, 32 bytes of the name
 * </pre>
 */
final class GrantRecords {
  static final String PREFIX = "grant-";
  private static final String OWNERS = PREFIX + "owners";
  private static final String RECORDS = PREFIX + "records";
  private static final String DORMANT = PREFIX + "dormant";
  private static final String NAMES = PREFIX + "names";
  private static final int DIGEST_BYTES = 12;
  private static final int CHUNK_BYTES = 32;

  /** Sixteen opaque bytes, in a type that nft(8) can print and parse. */
  private static final Field BLOCK = Field.source(true);

  private final Map<SetElement, Map<DnsGrant, Long>> byOwner = new HashMap<>();
  private final Map<SetElement, Map<DnsGrant, Long>> dormant = new HashMap<>();

  GrantRecords(Collection<SetElement> found) {
    Map<ByteBuffer, String> names = new HashMap<>();
    found.stream()
        .filter(element -> element.set().equals(NAMES))
        .sorted(Comparator.comparing(SetElement::key))
        .forEach(chunk ->
            names.merge(
                ByteBuffer.wrap(chunk.bytes(), 0, DIGEST_BYTES),
                chunk.key().substring(BLOCK.bytes()).replace("\0", ""),
                String::concat));
    for (SetElement element : found) {
      if (element.set().equals(OWNERS)) {
        byOwner.putIfAbsent(element, new LinkedHashMap<>());
      } else if (element.set().startsWith(RECORDS) || element.set().startsWith(DORMANT)) {
        ByteBuffer key = ByteBuffer.wrap(element.bytes());
        SetElement owner = owner(take(key, DIGEST_BYTES));
        byte[] nameDigest = take(key, DIGEST_BYTES);
        String name = names.getOrDefault(ByteBuffer.wrap(nameDigest), "");
        long expiry = key.getLong();
        InetAddress address = IpAddress.ofBytes(take(key, key.remaining())).toInetAddress();
        if (Arrays.equals(digest(name), nameDigest)) {
          (element.set().startsWith(DORMANT) ? dormant : byOwner)
              .computeIfAbsent(owner, _ -> new LinkedHashMap<>())
              .put(new DnsGrant(name, address), expiry);
        }
      }
    }
  }

  /** Whether the endpoint was under domain rules. */
  boolean has(String endpointId) {
    return !byOwner.isEmpty() && byOwner.containsKey(owner(endpointId));
  }

  /** An endpoint's grants and their expiry times. */
  Map<DnsGrant, Long> of(String endpointId) {
    return byOwner.getOrDefault(owner(endpointId), Map.of());
  }

  Map<DnsGrant, Long> dormantOf(String endpointId) {
    return dormant.isEmpty() ? Map.of() : dormant.getOrDefault(owner(endpointId), Map.of());
  }

  void forget(String endpointId) {
    dormant.remove(owner(endpointId));
    byOwner.replace(owner(endpointId), Map.of());
  }

  void clear() {
    byOwner.clear();
    dormant.clear();
  }

  static void declare(Ruleset rules) {
    rules.declare(NamedSet.of(OWNERS, BLOCK));
    rules.declare(NamedSet.of(NAMES, BLOCK, BLOCK, BLOCK));
    for (boolean ipv6 : Protocols.FAMILIES) {
      for (String set : List.of(RECORDS, DORMANT)) {
        rules.declare(
            NamedSet.of(SetNames.family(set, ipv6), BLOCK, BLOCK, Field.destination(ipv6)));
      }
    }
  }

  static SetElement owner(String endpointId) {
    return owner(digest(endpointId));
  }

  private static SetElement owner(byte[] digest) {
    return SetElement.of(OWNERS, Arrays.copyOf(digest, BLOCK.bytes()));
  }

  static void encode(
      String endpointId, DnsGrant grant, long expiry, boolean dormant, Consumer<SetElement> out) {
    byte[] nameDigest = digest(grant.name());
    out.accept(
        SetElement.of(
            SetNames.family(dormant ? DORMANT : RECORDS, grant.address() instanceof Inet6Address),
            digest(endpointId),
            nameDigest,
            ByteBuffer.allocate(Long.BYTES).putLong(expiry).array(),
            grant.address().getAddress()));
    byte[] name = grant.name().getBytes(StandardCharsets.US_ASCII);
    for (int at = 0; at < name.length; at += CHUNK_BYTES) {
      out.accept(
          SetElement.of(
              NAMES,
              nameDigest,
              ByteBuffer.allocate(Integer.BYTES).putInt(at).array(),
              Arrays.copyOfRange(name, at, at + CHUNK_BYTES)));
    }
  }

  private static byte[] take(ByteBuffer buffer, int length) {
    byte[] bytes = new byte[length];
    buffer.get(bytes);
    return bytes;
  }

  private static byte[] digest(String text) {
    try {
      return Arrays.copyOf(
          MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)),
          DIGEST_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
