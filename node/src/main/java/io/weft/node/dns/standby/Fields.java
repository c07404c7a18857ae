package io.weft.node.dns.standby;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.weft.overlay.registry.MalformedRegistryException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A sequence of untagged values, which loads much faster in a new JVM than JSON does. */
final class Fields {
  private Fields() {}

  interface Sink<T> {
    void write(T value) throws IOException;
  }

  interface Source<T> {
    T read() throws IOException, MalformedRegistryException;
  }

  interface KeyedSource<T> {
    T read(String key) throws IOException, MalformedRegistryException;
  }

  record Writer(CodedOutputStream out) {
    Writer text(String value) throws IOException {
      out.writeStringNoTag(value);
      return this;
    }

    Writer flag(boolean value) throws IOException {
      out.writeBoolNoTag(value);
      return this;
    }

    void bytes(byte[] value) throws IOException {
      out.writeByteArrayNoTag(value);
    }

    <T> void list(Collection<T> values, Sink<T> each) throws IOException {
      out.writeUInt32NoTag(values.size());
      for (T value : values) {
        each.write(value);
      }
    }

    <T> void map(Map<String, T> values, Sink<T> each) throws IOException {
      list(
          values.entrySet(),
          entry -> {
            text(entry.getKey());
            each.write(entry.getValue());
          });
    }
  }

  record Reader(CodedInputStream in) {
    String text() throws IOException {
      return in.readString();
    }

    boolean flag() throws IOException {
      return in.readBool();
    }

    byte[] bytes() throws IOException {
      return in.readByteArray();
    }

    <T> List<T> list(Source<T> each) throws IOException, MalformedRegistryException {
      List<T> values = new ArrayList<>();
      for (int left = in.readUInt32(); left > 0; left--) {
        values.add(each.read());
      }
      return values;
    }

    <T> Map<String, T> map(KeyedSource<T> each) throws IOException, MalformedRegistryException {
      Map<String, T> values = new LinkedHashMap<>();
      for (int left = in.readUInt32(); left > 0; left--) {
        String key = text();
        values.put(key, each.read(key));
      }
      return values;
    }
  }
}
