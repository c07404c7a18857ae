package io.weft.linux.process;

import java.util.List;
import java.util.Map;

/** The locale variables of whoever ran the launcher, which replaces them for Weft's processes. */
public final class CallerLocale {
  private CallerLocale() {}

  /** Puts them back into the environment of a program that the user supplied. */
  public static void restore(Map<String, String> environment) {
    for (String name : List.of("LC_ALL", "LANGUAGE")) {
      String saved = environment.remove("WEFT_CALLER_" + name);
      if (saved != null) {
        environment.compute(name, (_, _) -> saved.isEmpty() ? null : saved);
      }
    }
  }
}
