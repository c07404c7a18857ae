package io.weft.identity.serve;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/** Identifies a namespace while it lives. A path does not: it can be reused, or be one of many. */
record Inode(long device, long number) {
  static Optional<Inode> of(String path) {
    try {
      Map<String, Object> stat = Files.readAttributes(Path.of(path), "unix:dev,ino");
      return stat.get("dev") instanceof Long device && stat.get("ino") instanceof Long number
          ? Optional.of(new Inode(device, number))
          : Optional.empty();
    } catch (IOException | InvalidPathException _) {
      return Optional.empty();
    }
  }
}
