package io.weft.vxlan.esp;

import java.lang.foreign.Arena;
import java.lang.foreign.SymbolLookup;
import java.util.Optional;

/** Loads optional native libraries. */
@SuppressWarnings("restricted")
final class NativeLibrary {
  private NativeLibrary() {}

  /** Loads a library permanently with dlopen(3); empty on failure. */
  static Optional<SymbolLookup> open(String name) {
    try {
      return Optional.of(SymbolLookup.libraryLookup(name, Arena.global()));
    } catch (IllegalArgumentException missing) {
      return Optional.empty();
    }
  }
}
