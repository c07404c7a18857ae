package io.weft.kubernetes;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.weft.linux.files.StateFiles;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.StoredPolicy;
import io.weft.overlay.registry.codec.EncodedPolicy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Hands the enforced policies to the next agent. The file need not outlive a reboot, because no pod
 * does. It holds the agent's generation, then batches of changes; the first is a snapshot.
 */
final class PolicyJournal {
  private static final long MIN_COMPACTION_BYTES = 1 << 20;

  private final Path file;
  private final long generation;
  private @Nullable PolicyIndex saved;
  private long appendedBytes;

  PolicyJournal(Path file, long generation) {
    this.file = file;
    this.generation = generation;
  }

  /**
   * Loads the previous agent's policies. Empty if the file is missing or damaged, or if another
   * agent has run since it was written.
   */
  Optional<PolicyIndex> load() {
    try {
      ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(file));
      if (in.getLong() != generation) {
        return Optional.empty();
      }
      PolicyIndex policies = PolicyIndex.EMPTY;
      do {
        int checksum = in.getInt();
        int length = in.getInt();
        ByteBuffer batch = in.slice(in.position(), length);
        in.position(in.position() + length);
        if (checksum != checksum(batch)) {
          return Optional.empty();
        }
        policies = replay(CodedInputStream.newInstance(batch), policies);
      } while (in.hasRemaining());
      return Optional.of(policies);
    } catch (IOException
        | MalformedRegistryException
        | BufferUnderflowException
        | IndexOutOfBoundsException _) {
      return Optional.empty();
    }
  }

  /**
   * Saves the policies. A failure deletes the file, which would otherwise restore revoked rules.
   */
  void save(PolicyIndex policies) throws IOException {
    PolicyIndex before = saved;
    saved = null;
    try {
      if (before == null || appendedBytes > Math.max(MIN_COMPACTION_BYTES, policies.bytes())) {
        byte[] snapshot = batch(PolicyIndex.EMPTY, policies);
        ByteBuffer content = ByteBuffer.allocate(Long.BYTES + snapshot.length);
        StateFiles.replace(file, content.putLong(generation).put(snapshot).array());
        appendedBytes = 0;
      } else {
        byte[] batch = batch(before, policies);
        Files.write(file, batch, StandardOpenOption.APPEND);
        appendedBytes += batch.length;
      }
      saved = policies;
    } catch (IOException e) {
      Files.deleteIfExists(file);
      throw e;
    }
  }

  private static byte[] batch(PolicyIndex before, PolicyIndex after) throws IOException {
    List<String> changed = new ArrayList<>();
    after.byId().diff(before.byId(), (id, _, _) -> changed.add(id));
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes);
    for (String id : changed) {
      StoredPolicy policy = after.byId().get(id);
      out.writeBoolNoTag(policy != null);
      out.writeBytesNoTag(policy != null ? policy.bytes() : ByteString.copyFromUtf8(id));
    }
    out.flush();
    byte[] body = bytes.toByteArray();
    return ByteBuffer.allocate(2 * Integer.BYTES + body.length)
        .putInt(checksum(ByteBuffer.wrap(body)))
        .putInt(body.length)
        .put(body)
        .array();
  }

  private static PolicyIndex replay(CodedInputStream in, PolicyIndex before)
      throws IOException, MalformedRegistryException {
    PolicyIndex policies = before;
    while (!in.isAtEnd()) {
      policies =
          in.readBool()
              ? policies.with(EncodedPolicy.read(in.readBytes()))
              : policies.without(in.readString());
    }
    return policies;
  }

  /** A batch's checksum, inverted so that a run of zeros is not a valid batch. */
  private static int checksum(ByteBuffer bytes) {
    return ~StateFiles.checksum(bytes);
  }
}
