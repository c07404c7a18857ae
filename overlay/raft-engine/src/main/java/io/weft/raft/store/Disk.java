package io.weft.raft.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * A flat directory. Content is durable only after the file is synced, and creations, renames and
 * deletions only after the directory is.
 */
public interface Disk {
  /** Suffix of temporary files, which are safe to delete. */
  String UNFINISHED = ".tmp";

  /** One open file. */
  interface OpenFile extends AutoCloseable {
    long size() throws IOException;

    /** Reads from a position on until the buffer is full or the file ends. */
    void read(long at, ByteBuffer into) throws IOException;

    /** Writes all that remains in the buffer. */
    void write(long at, ByteBuffer from) throws IOException;

    void truncate(long size) throws IOException;

    /** Makes earlier writes durable. */
    void sync() throws IOException;

    @Override
    void close() throws IOException;
  }

  /** All file names, sorted. */
  List<String> list() throws IOException;

  /** Opens or creates a file for reading and writing. */
  OpenFile open(String name) throws IOException;

  /** Renames a file, replacing the target. */
  void rename(String from, String to) throws IOException;

  /** Deletes a file if it exists. */
  void delete(String name) throws IOException;

  /** Makes the directory entries durable. */
  void sync() throws IOException;

  /** The file's path, for messages. */
  String describe(String name);

  default byte[] read(String name) throws IOException {
    try (OpenFile file = open(name)) {
      ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(file.size()));
      file.read(0, bytes);
      return bytes.array();
    }
  }

  /** Replaces a file atomically and durably. */
  default void replace(String name, byte[] content) throws IOException {
    String unfinished = name + UNFINISHED;
    delete(unfinished);
    try (OpenFile file = open(unfinished)) {
      file.write(0, ByteBuffer.wrap(content));
      file.sync();
    }
    rename(unfinished, name);
    sync();
  }
}
