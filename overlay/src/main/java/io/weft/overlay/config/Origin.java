package io.weft.overlay.config;

/** Where a value came from. */
public sealed interface Origin {

  record Default() implements Origin {
    @Override
    public String toString() {
      return "default";
    }
  }

  /** A line of the file, counted from 1. */
  record FileLine(String file, int line) implements Origin {
    @Override
    public String toString() {
      return file + ":" + line;
    }
  }

  record Variable(String name) implements Origin {
    @Override
    public String toString() {
      return name;
    }
  }

  record CommandLineFlag(String key) implements Origin {
    @Override
    public String toString() {
      return "--set " + key;
    }
  }
}
