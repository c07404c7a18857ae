package io.weft.node.api.view;

/**
 * An answer that rests on this node's copy of the registry. What is read of the registry alone is
 * linearizable unless it says that it is stale, or was asked for as local; else the copy follows
 * within moments while a majority of the voters is heard of.
 */
public interface RegistryRead {
  /** Whether no majority of the registry's voters is heard of: it may have changed since. */
  boolean stale();

  /** For how long that has been so, in seconds; 0 while it is not. */
  long ageSeconds();
}
