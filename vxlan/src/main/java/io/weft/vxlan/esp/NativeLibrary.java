package io.weft.vxlan.esp;

import java.lang.foreign.Arena;
import java.lang.foreign.SymbolLookup;
import java.util.Optional;

/** A library that a machine may not have. */
@SuppressWarnings("restricted")
final class NativeLibrary {
  private NativeLibrary() {}

  /** Loads it for good, by its name for dlopen(3); empty where that fails. */
  static Optional<SymbolLookup> open(String name) {
    try {
      return Optional.of(SymbolLookup.libraryLookup(name, Arena.global()));
    } catch (IllegalArgumentException missing) {
      return Optional.empty();
    }
  }
}
