package io.weft.chaos.nemesis;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** Kinds of file corruption. */
enum FileDamage {
  /** One bit is flipped. */
  BITROT,
  /** Cuts off the end of the file. */
  TRUNCATE;

  String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  /**
   * Damages one of the files in a directory: half of the time the largest, else any.
   *
   * @throws ApiException when there is none
   */
  void strike(Path directory, RandomGenerator random) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(directory)) {
      files =
          all.filter(file -> Files.isRegularFile(file) && size(file) > 0)
              .sorted(Comparator.comparingLong(FileDamage::size).thenComparing(Path::toString))
              .toList();
    }
    if (files.isEmpty()) {
      throw new ApiException(ErrorKind.REFUSED, "there is nothing to damage in " + directory);
    }
    Path file = random.nextBoolean() ? files.getLast() : files.get(random.nextInt(files.size()));
    byte[] bytes = Files.readAllBytes(file);
    int at = random.nextInt(written(bytes));
    switch (this) {
      case BITROT -> bytes[at] = (byte) (bytes[at] ^ (1 << random.nextInt(Byte.SIZE)));
      case TRUNCATE -> bytes = Arrays.copyOf(bytes, at);
    }
    try (FileOutputStream out = new FileOutputStream(file.toFile())) {
      out.write(bytes);
      out.getFD().sync(); // or a power cut in the same round would undo it
    }
  }

  /** The length without a log's trailing zeros, where corruption would have no effect. */
  private static int written(byte[] bytes) {
    int length = bytes.length;
    while (length > 1 && bytes[length - 1] == 0) {
      length--;
    }
    return length;
  }

  private static long size(Path file) {
    return file.toFile().length();
  }
}
