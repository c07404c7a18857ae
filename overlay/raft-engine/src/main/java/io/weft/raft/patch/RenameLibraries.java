package io.weft.raft.patch;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Replaces Kryo and a statistics library with small local classes, by renaming constant pool
 * entries. Kryo would deserialize untrusted bytes from peers and disks, and needs access to JDK
 * internals.
 */
public final class RenameLibraries implements Patch {
  private static final Map<String, String> NAMES = new LinkedHashMap<>();

  static {
    NAMES.put("io/atomix/utils/serializer/Namespace", "io/weft/raft/EntryCodec");
    NAMES.put("com/esotericsoftware/kryo/KryoException", "java/nio/BufferOverflowException");
    NAMES.put(
        "org/apache/commons/math3/stat/descriptive/DescriptiveStatistics",
        "io/weft/raft/MeanWindow");
  }

  private static final int MAGIC = 0xCAFEBABE;

  @Override
  public byte[] apply(ClassFile classFile, ClassModel model, byte[] original) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(original.length);
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(original));
        DataOutputStream out = new DataOutputStream(bytes)) {
      if (in.readInt() != MAGIC) {
        throw new IllegalStateException("not a class file");
      }
      out.writeInt(MAGIC);
      out.writeInt(in.readInt()); // minor and major version
      copyPool(in, out);
      in.transferTo(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static void copyPool(DataInputStream in, DataOutputStream out) throws IOException {
    int count = in.readUnsignedShort();
    out.writeShort(count);
    for (int i = 1; i < count; i++) {
      int tag = in.readUnsignedByte();
      out.writeByte(tag);
      switch (tag) {
        case 1 -> out.writeUTF(rename(in.readUTF()));
        case 7, 8, 16, 19, 20 -> out.write(in.readNBytes(2));
        case 15 -> out.write(in.readNBytes(3));
        case 3, 4, 9, 10, 11, 12, 17, 18 -> out.write(in.readNBytes(4));
        case 5, 6 -> {
          out.write(in.readNBytes(8));
          i++; // long and double take two slots
        }
        default -> throw new IllegalStateException("unknown constant " + tag);
      }
    }
  }

  /** Handles both bare class names and descriptors (JVMS 4.3.2). */
  static String rename(String text) {
    String renamed = text;
    for (Map.Entry<String, String> name : NAMES.entrySet()) {
      if (renamed.equals(name.getKey())) {
        return name.getValue();
      }
      renamed = renamed.replace("L" + name.getKey() + ";", "L" + name.getValue() + ";");
    }
    return renamed;
  }
}
