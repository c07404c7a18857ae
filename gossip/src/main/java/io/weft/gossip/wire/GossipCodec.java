package io.weft.gossip.wire;

import static io.weft.gossip.wire.proto.Envelope.ACCUSATIONS_FIELD_NUMBER;
import static io.weft.gossip.wire.proto.Envelope.DELTAS_FIELD_NUMBER;
import static io.weft.gossip.wire.proto.Envelope.MEMBERS_FIELD_NUMBER;
import static io.weft.gossip.wire.proto.Envelope.SENDER_FIELD_NUMBER;
import static io.weft.gossip.wire.proto.Envelope.USERS_FIELD_NUMBER;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.weft.gossip.wire.proto.Accusations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes messages: a five-byte header ({@code 'W' 'G'}, the message's version, and the
 * lowest and highest versions that the sender reads) and a protobuf {@code Envelope}. Fields may be
 * added within a version; raise it only if an old reader would misinterpret a message.
 *
 * <p>Caches recent items for speed. Not thread-safe.
 */
public final class GossipCodec {

  /** The version that is written. */
  public static final int VERSION = 2;

  /** The lowest version that is read. */
  public static final int LOWEST_VERSION = 2;

  /** The highest version that is read. */
  public static final int HIGHEST_VERSION = 2;

  /** Bytes before the protobuf message. */
  public static final int HEADER_BYTES = 5;

  /** Upper bound on a batch of accusations without its entries: five tags and lengths. */
  public static final int BATCH_BYTES = 15;

  /** Upper bound on a nested message's tag and length. */
  private static final int NESTED_BYTES = 6;

  /** Log2 of the cache size; enough for a few hundred members. */
  private static final int DEFAULT_CACHE_BITS = 10;

  private static final byte MAGIC_0 = 'W';
  private static final byte MAGIC_1 = 'G';
  private static final byte[] HEADER = {MAGIC_0, MAGIC_1, VERSION, LOWEST_VERSION, HIGHEST_VERSION};

  /** Larger items rarely repeat, and are not cached. */
  private static final int MAX_CACHED_BYTES = 512;

  private static final int NESTED = WireFormat.WIRETYPE_LENGTH_DELIMITED;

  private record Encoded(MemberItem item, ByteString bytes) {}

  private final DirectMappedCache<MemberItem, Encoded> encoded;
  private final DirectMappedCache<ByteBuffer, MemberItem> members;
  private final DirectMappedCache<ByteBuffer, OwnerDelta> deltas;
  private final DirectMappedCache<ByteBuffer, RecordItem> records;

  /** Creates a codec with caches sized for one node. */
  public GossipCodec() {
    this(DEFAULT_CACHE_BITS);
  }

  /** Creates a codec whose caches each have 2^cacheBits entries. */
  public GossipCodec(int cacheBits) {
    this.encoded = new DirectMappedCache<>(cacheBits, GossipCodec::hash);
    this.members = new DirectMappedCache<>(cacheBits, GossipCodec::hash);
    this.records = new DirectMappedCache<>(cacheBits, GossipCodec::hash);
    this.deltas = new DirectMappedCache<>(cacheBits, GossipCodec::hash);
  }

  public byte[] encode(Envelope envelope) {
    List<ByteString> items = new ArrayList<>();
    List<ByteString> changes = new ArrayList<>();
    envelope.members().forEach(m -> items.add(encode(m)));
    envelope.deltas().forEach(d -> changes.add(encode(d)));
    List<ByteString> users = envelope.users().stream().map(this::encode).toList();
    return encode(
        envelope.sender(), items, changes, users, envelope.accusations(), envelope.body());
  }

  /** Encodes a message from already encoded parts. */
  public byte[] encode(
      @Nullable MemberItem sender,
      List<ByteString> items,
      List<ByteString> changes,
      List<ByteString> users,
      List<Accusation> accusations,
      Body body) {
    ByteString self = sender == null ? null : encode(sender);
    ToProto.Part part = ToProto.body(body);
    int length = part.size() + (self == null ? 0 : sizeOf(self));
    for (ByteString item : items) {
      length += sizeOf(item);
    }
    for (ByteString change : changes) {
      length += sizeOf(change);
    }
    for (ByteString user : users) {
      length += sizeOf(user);
    }
    ByteString batch = accusations.isEmpty() ? null : AccusationCodec.encode(accusations);
    if (batch != null) {
      length += CodedOutputStream.computeBytesSize(ACCUSATIONS_FIELD_NUMBER, batch);
    }
    byte[] bytes = Arrays.copyOf(HEADER, HEADER_BYTES + length);
    try {
      CodedOutputStream out = CodedOutputStream.newInstance(bytes, HEADER_BYTES, length);
      if (self != null) {
        out.writeBytes(SENDER_FIELD_NUMBER, self);
      }
      for (ByteString item : items) {
        out.writeBytes(MEMBERS_FIELD_NUMBER, item);
      }
      for (ByteString change : changes) {
        out.writeBytes(DELTAS_FIELD_NUMBER, change);
      }
      part.write(out);
      for (ByteString user : users) {
        out.writeBytes(USERS_FIELD_NUMBER, user);
      }
      if (batch != null) {
        out.writeBytes(ACCUSATIONS_FIELD_NUMBER, batch);
      }
      out.checkNoSpaceLeft();
    } catch (IOException e) {
      throw new IllegalStateException("the encoded message exceeds its computed size", e);
    }
    return bytes;
  }

  /** Encodes a member item for inclusion in a message. */
  public ByteString encode(MemberItem item) {
    Encoded cached = encoded.get(item);
    if (cached == null) {
      cached = new Encoded(item, ToProto.member(item).toByteString());
      encoded.put(item, cached);
    }
    return cached.bytes();
  }

  /** Encodes a delta for inclusion in a message. */
  public ByteString encode(OwnerDelta delta) {
    return ToProto.delta(delta).toByteString();
  }

  /** Encodes an event or query for inclusion in a message. */
  public ByteString encode(UserItem item) {
    return ToProto.user(item).toByteString();
  }

  /** Decodes a message; never throws. */
  public Decoded decode(byte[] bytes) {
    Decoded.Cause fault = headerError(bytes);
    if (fault != null) {
      return new Decoded.Malformed(fault);
    }
    try {
      return new Decoded.Message(read(bytes));
    } catch (IOException e) {
      return new Decoded.Malformed(Decoded.Cause.BAD_PROTOBUF);
    } catch (FromProto.BadFieldException e) {
      return new Decoded.Malformed(Decoded.Cause.BAD_FIELD);
    }
  }

  private Envelope read(byte[] bytes) throws IOException, FromProto.BadFieldException {
    CodedInputStream in =
        CodedInputStream.newInstance(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES);
    MemberItem sender = null;
    Body body = null;
    List<MemberItem> items = List.of();
    List<OwnerDelta> changes = List.of();
    List<UserItem> users = List.of();
    List<Accusation> batch = null;
    for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
      int field = WireFormat.getTagWireType(tag) == NESTED ? WireFormat.getTagFieldNumber(tag) : 0;
      switch (field) {
        case SENDER_FIELD_NUMBER -> {
          sender = once(sender, member(nested(in, bytes)));
        }
        case MEMBERS_FIELD_NUMBER -> {
          items = items.isEmpty() ? new ArrayList<>() : items;
          items.add(member(nested(in, bytes)));
        }
        case DELTAS_FIELD_NUMBER -> {
          changes = changes.isEmpty() ? new ArrayList<>() : changes;
          changes.add(delta(nested(in, bytes)));
        }
        case USERS_FIELD_NUMBER -> {
          users = users.isEmpty() ? new ArrayList<>() : users;
          users.add(FromProto.user(io.weft.gossip.wire.proto.UserItem.parseFrom(in.readBytes())));
        }
        case ACCUSATIONS_FIELD_NUMBER -> {
          batch = once(batch, AccusationCodec.decode(Accusations.parseFrom(nested(in, bytes))));
        }
        default -> {
          Body read = FromProto.body(field, in);
          if (read != null) {
            body = once(body, read);
          } else if (!in.skipField(tag)) {
            throw new InvalidProtocolBufferException("unmatched end-group tag");
          }
        }
      }
    }
    boolean whole = body instanceof Body.Digest || body instanceof Body.Delta;
    if (body == null || (whole && sender == null)) {
      throw new FromProto.BadFieldException();
    }
    return new Envelope(sender, body, items, changes, users, batch == null ? List.of() : batch);
  }

  /** Rejects a duplicate field, which no valid sender writes. */
  private static <T> T once(@Nullable T before, T now) throws FromProto.BadFieldException {
    if (before != null) {
      throw new FromProto.BadFieldException();
    }
    return now;
  }

  private MemberItem member(ByteBuffer bytes)
      throws InvalidProtocolBufferException, FromProto.BadFieldException {
    return cached(
        members,
        bytes,
        b -> internMember(FromProto.member(io.weft.gossip.wire.proto.MemberItem.parseFrom(b))));
  }

  /** Returns the cached equal instance, so that comparisons succeed by identity. */
  private MemberItem internMember(MemberItem read) {
    Encoded cached = encoded.get(read);
    return cached != null ? cached.item() : read;
  }

  private OwnerDelta delta(ByteBuffer bytes)
      throws InvalidProtocolBufferException, FromProto.BadFieldException {
    return cached(
        deltas,
        bytes,
        b -> FromProto.delta(io.weft.gossip.wire.proto.OwnerDelta.parseFrom(b), this::intern));
  }

  /**
   * Returns the cached equal record, so that nodes that share a codec also share one instance of
   * it.
   */
  private RecordItem intern(RecordItem read) {
    byte[] value = read.value();
    if (value == null || value.length > MAX_CACHED_BYTES) {
      return read;
    }
    ByteBuffer signature = ByteBuffer.wrap(read.signature());
    RecordItem cached = records.get(signature);
    if (cached != null
        && cached.version() == read.version()
        && cached.key().equals(read.key())
        && Arrays.equals(cached.value(), value)) {
      return cached;
    }
    records.put(signature, read);
    return read;
  }

  /** Distinguishes concurrent updates about one member, so that they use different slots. */
  private static int hash(MemberItem item) {
    int stateHash = 31 * Long.hashCode(item.incarnation()) + item.state().name().hashCode();
    return item.id().hashCode() + 31 * Objects.hashCode(item.accuser()) + stateHash;
  }

  private static int hash(ByteBuffer bytes) {
    CRC32C sum = new CRC32C();
    sum.update(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
    return (int) sum.getValue();
  }

  /** Returns a view of the field whose tag was just read. */
  private static ByteBuffer nested(CodedInputStream in, byte[] message) throws IOException {
    int length = in.readRawVarint32();
    int begin = HEADER_BYTES + in.getTotalBytesRead();
    in.skipRawBytes(length);
    return ByteBuffer.wrap(message, begin, length);
  }

  private interface Reader<T> {
    T read(byte[] bytes) throws InvalidProtocolBufferException, FromProto.BadFieldException;
  }

  private static <T> T cached(
      DirectMappedCache<ByteBuffer, T> cache, ByteBuffer bytes, Reader<T> reader)
      throws InvalidProtocolBufferException, FromProto.BadFieldException {
    T cached = cache.get(bytes);
    if (cached == null) {
      byte[] copy = new byte[bytes.remaining()];
      bytes.get(copy);
      cached = reader.read(copy);
      if (copy.length <= MAX_CACHED_BYTES) {
        cache.put(ByteBuffer.wrap(copy), cached);
      }
    }
    return cached;
  }

  private static Decoded.@Nullable Cause headerError(byte[] bytes) {
    if (bytes.length < HEADER_BYTES) {
      return Decoded.Cause.TOO_SHORT;
    }
    if (bytes[0] != MAGIC_0 || bytes[1] != MAGIC_1) {
      return Decoded.Cause.BAD_MAGIC;
    }
    int version = Byte.toUnsignedInt(bytes[2]);
    return version < LOWEST_VERSION || version > HIGHEST_VERSION ? Decoded.Cause.BAD_VERSION : null;
  }

  /** Returns the size of a message without updates. */
  public int sizeOf(@Nullable MemberItem sender, Body body) {
    return HEADER_BYTES + (sender == null ? 0 : sizeOf(encode(sender))) + ToProto.body(body).size();
  }

  /** The bytes that an encoded item or delta adds to a message. */
  public static int sizeOf(ByteString encoded) {
    return CodedOutputStream.computeBytesSize(MEMBERS_FIELD_NUMBER, encoded);
  }

  /** The bytes that an accusation adds to a batch. */
  public static int sizeOf(Accusation accusation) {
    return AccusationCodec.sizeOf(accusation);
  }

  /** The bytes that a digest adds to a message. */
  public static int sizeOf(OwnerDigest digest) {
    return CodedOutputStream.computeMessageSize(
        io.weft.gossip.wire.proto.Digest.OWNERS_FIELD_NUMBER, ToProto.digest(digest));
  }

  /** The bytes that an entry adds to a Holdings message, rounded up. */
  public static int sizeOf(Body.Holdings.Held held) {
    return NESTED_BYTES + ToProto.held(held).getSerializedSize();
  }

  /** The bytes that a record adds to a delta, rounded up. */
  public static int sizeOf(RecordItem item) {
    byte[] value = item.value();
    int content =
        item.key().getBytes(StandardCharsets.UTF_8).length + (value == null ? 2 : value.length);
    return content + item.signature().length + 5 * NESTED_BYTES;
  }
}
