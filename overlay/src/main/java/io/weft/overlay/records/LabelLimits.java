package io.weft.overlay.records;

import java.util.Map;

/** How large an endpoint's labels may be. Receivers drop an endpoint that exceeds their limits. */
public record LabelLimits(int count, int valueChars, int recordBytes) {
  /** The limits of an ordinary endpoint. A host has less room for those that exceed them. */
  public static final LabelLimits BASIC =
      new LabelLimits(
          RecordLimits.MAX_LABELS, RecordLimits.MAX_TEXT, RecordLimits.MAX_RECORD_BYTES);

  public static final LabelLimits LARGE = new LabelLimits(512, 16_384, 40 * 1_024);

  public boolean allows(String key, String value) {
    return key.length() <= RecordLimits.MAX_TEXT && value.length() <= valueChars;
  }

  public boolean allows(Map<String, String> labels) {
    return labels.size() <= count
        && labels.entrySet().stream().allMatch(label -> allows(label.getKey(), label.getValue()));
  }
}
