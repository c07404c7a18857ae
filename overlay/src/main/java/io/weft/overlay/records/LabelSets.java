package io.weft.overlay.records;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import com.google.common.hash.Hashing;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.overlay.records.proto.Label;
import io.weft.overlay.records.proto.LabelSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Replicas have equal labels, so each set is stored once, in memory and in its host's gossip. */
final class LabelSets {
  static final String KEY_PREFIX = "ls/";
  private static final int DIGEST_DIGITS = 32;
  static final int KEY_BYTES = KEY_PREFIX.length() + DIGEST_DIGITS;

  private static final Interner<SortedMap<String, String>> SETS = Interners.newWeakInterner();

  private LabelSets() {}

  static SortedMap<String, String> intern(SortedMap<String, String> labels) {
    return SETS.intern(ImmutableSortedMap.copyOf(labels));
  }

  static byte[] encode(SortedMap<String, String> labels) {
    return LabelSet.newBuilder().addAllLabels(toProto(labels)).build().toByteArray();
  }

  /**
   * A label set's gossip key. It derives from the content, so a set never changes under the
   * endpoints that use it.
   */
  static String key(byte[] encoded) {
    return KEY_PREFIX + Hashing.sha256().hashBytes(encoded).toString().substring(0, DIGEST_DIGITS);
  }

  /** Returns null for a malformed record. */
  static @Nullable SortedMap<String, String> decode(String key, byte[] bytes) {
    if (bytes.length > LabelLimits.LARGE.recordBytes() || !key.equals(key(bytes))) {
      return null;
    }
    try {
      List<Label> labels = LabelSet.parseFrom(bytes).getLabelsList();
      return check(labels).isEmpty() ? intern(fromProto(labels)) : null;
    } catch (InvalidProtocolBufferException _) {
      return null;
    }
  }

  static Optional<String> check(List<Label> labels) {
    if (labels.size() > LabelLimits.LARGE.count()) {
      return Optional.of("too many endpoint labels: " + labels.size());
    }
    for (Label label : labels) {
      if (!LabelLimits.LARGE.allows(label.getKey(), label.getValue())) {
        return Optional.of("an endpoint's label is too long");
      }
    }
    return Optional.empty();
  }

  static List<Label> toProto(SortedMap<String, String> labels) {
    List<Label> proto = new ArrayList<>();
    labels.forEach(
        (key, value) -> proto.add(Label.newBuilder().setKey(key).setValue(value).build()));
    return proto;
  }

  static SortedMap<String, String> fromProto(List<Label> proto) {
    SortedMap<String, String> labels = new TreeMap<>();
    proto.forEach(label -> labels.put(label.getKey(), label.getValue()));
    return labels;
  }
}
