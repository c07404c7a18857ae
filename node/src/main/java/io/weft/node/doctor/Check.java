package io.weft.node.doctor;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import org.jspecify.annotations.Nullable;

/**
 * The result of one check.
 *
 * @param detail what was found
 * @param hint the remedy; null if none is needed
 */
@JsonPropertyOrder({"name", "ok", "level"})
public record Check(
    String name,
    Level level,
    String detail,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String hint) {
  /** False only for a failure. */
  @JsonProperty
  public boolean ok() {
    return level != Level.FAIL;
  }

  static Check ok(String name, String detail) {
    return new Check(name, Level.OK, detail, null);
  }

  static Check warn(String name, String detail, String hint) {
    return new Check(name, Level.WARN, detail, hint);
  }

  static Check fail(String name, String detail, String hint) {
    return new Check(name, Level.FAIL, detail, hint);
  }
}
