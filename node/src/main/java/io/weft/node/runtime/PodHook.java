package io.weft.node.runtime;

import io.weft.overlay.endpoint.Metadata;

/** Supplies a pod's name, aliases and labels before its interface exists. */
public interface PodHook {
  /** Returns a pod's metadata. May block. An exception makes the runtime try again later. */
  Metadata describe(String namespace, String name, String uid);
}
