package com.example.raft;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** Encodes messages and log records. MicroRaft's default models support only Java serialization. */
final class Codec {
  private static final Pattern ALLOWED =
      Pattern.compile(
          "(io\\.microraft\\.[\\w.]+|com\\.example\\.raft|java\\.(lang|util))\\.[\\w$]+");
  private static final Map<String, Class<?>> CLASSES = new ConcurrentHashMap<>();

  private Codec() {}

  static byte[] encode(Object value) {
    var bytes = new ByteArrayOutputStream(512);
    try (var out = new Output(bytes)) {
      out.writeObject(value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  static Object decode(byte[] bytes) {
    try (var in = new Input(new ByteArrayInputStream(bytes))) {
      return in.readObject();
    } catch (IOException | ClassNotFoundException e) {
      throw new IllegalArgumentException("not a Raft message or log record", e);
    }
  }

  private static Class<?> load(String name) {
    if (!ALLOWED.matcher(name).matches()) {
      throw new IllegalArgumentException("refusing to deserialize " + name);
    }
    try {
      return Class.forName(name);
    } catch (ClassNotFoundException e) {
      throw new IllegalArgumentException("unknown class " + name, e);
    }
  }

  /** Writes a class's name without its fields, which would make up most of each message. */
  private static final class Output extends ObjectOutputStream {
    Output(OutputStream out) throws IOException {
      super(out);
    }

    @Override
    protected void writeClassDescriptor(ObjectStreamClass type) throws IOException {
      writeUTF(type.getName());
    }
  }

  private static final class Input extends ObjectInputStream {
    Input(InputStream in) throws IOException {
      super(in);
    }

    @Override
    protected ObjectStreamClass readClassDescriptor() throws IOException {
      return ObjectStreamClass.lookupAny(CLASSES.computeIfAbsent(readUTF(), Codec::load));
    }

    @Override
    protected Class<?> resolveClass(ObjectStreamClass type) {
      return type.forClass();
    }
  }
}
