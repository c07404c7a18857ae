package io.weft.node.api.view;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Starts a verification.
 *
 * @param hosts names or IDs; by default this host and a sample of the others
 * @param sample how many hosts to test if none is named
 * @param timeoutMillis how long each check is retried
 */
public record VerifyRequest(
    @Nullable List<String> hosts, @Nullable Integer sample, @Nullable Long timeoutMillis) {
  public static final int DEFAULT_SAMPLE = 8;
  public static final int MAX_HOSTS = 32;
  public static final int DEFAULT_TIMEOUT_SECONDS = 30;
}
