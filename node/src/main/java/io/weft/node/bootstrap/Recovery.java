package io.weft.node.bootstrap;

import io.weft.node.api.view.RecoveryView;
import java.nio.file.Path;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Begins a new era of the registry on a host whose agent is stopped, or follows one; found through
 * {@link java.util.ServiceLoader}. All throw {@link io.weft.node.api.ApiException} for what the
 * user can mend, and then leave the host as it was.
 */
public interface Recovery {
  /**
   * Goes on with the registry as this host last knew it.
   *
   * @param config the configuration file, null for the default place if there is one
   * @param overrides configuration keys that were given as flags, with their values as text
   * @param doIt false only says what would be done
   */
  RecoveryView recover(@Nullable Path config, SortedMap<String, String> overrides, boolean doIt)
      throws Exception;

  /** As {@link #recover}, and replaces a CA whose key is lost. */
  RecoveryView recoverWithNewCa(
      @Nullable Path config, SortedMap<String, String> overrides, boolean doIt) throws Exception;

  /** Goes on with the registry as a backup has it. */
  RecoveryView restore(
      @Nullable Path config, SortedMap<String, String> overrides, Path backup, boolean doIt)
      throws Exception;

  /**
   * Takes over the registry as a backup has it, and follows whoever keeps that: an operator's word
   * in place of the CA's.
   */
  RecoveryView follow(
      @Nullable Path config, SortedMap<String, String> overrides, Path backup, boolean doIt)
      throws Exception;
}
