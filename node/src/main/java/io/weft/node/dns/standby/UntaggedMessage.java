package io.weft.node.dns.standby;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;

/**
 * Reads the snapshot of a 0.6.0 agent during an upgrade: each field's values in order, without
 * tags, after a count if the field is repeated or optional.
 */
final class UntaggedMessage {
  private static final int FIRST_NEWER_FIELD = 16;

  private UntaggedMessage() {}

  static <B extends Message.Builder> B read(CodedInputStream in, B message) throws IOException {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      if (field.getNumber() >= FIRST_NEWER_FIELD) {
        break;
      }
      boolean counted = field.isRepeated() || field.toProto().getProto3Optional();
      for (int left = counted ? in.readUInt32() : 1; left > 0; left--) {
        Object value =
            switch (field.getType()) {
              case STRING -> in.readString();
              case BYTES -> in.readBytes();
              case BOOL -> in.readBool();
              default -> read(in, message.newBuilderForField(field)).build();
            };
        if (field.isRepeated()) {
          message.addRepeatedField(field, value);
        } else {
          message.setField(field, value);
        }
      }
    }
    return message;
  }
}
