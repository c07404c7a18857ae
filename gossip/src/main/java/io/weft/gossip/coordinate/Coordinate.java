package io.weft.gossip.coordinate;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A network coordinate and its error estimate. Euclidean axes model the network core, and a height
 * models the node's access link, all in milliseconds (Dabek, Cox, Kaashoek and Morris: Vivaldi,
 * SIGCOMM 2004, section 5.4).
 *
 * <p>The encoding has {@value #BYTES} bytes: axes, height, adjustment and error, each a big-endian
 * IEEE 754 binary16. Its 11 bits of precision resolve 0.05 ms at 100 ms.
 */
public final class Coordinate {
  /** A few dimensions suffice (Ledlie, Gardner and Seltzer, NSDI 2007, section 3.4). */
  public static final int AXES = 4;

  /** The encoded size. */
  public static final int BYTES = (AXES + 3) * Short.BYTES;

  /** Keeps distances positive. */
  static final double MIN_HEIGHT_MILLIS = 0.01;

  /** Also the initial error. */
  static final double MAX_ERROR = 1.5;

  static final double MIN_ERROR = 0.01;

  /** Bounds the axes, height and adjustment; no usable path is slower. */
  static final double MAX_MILLIS = 10_000;

  private static final Coordinate START =
      new Coordinate(new double[AXES], MIN_HEIGHT_MILLIS, 0, MAX_ERROR);

  private final double[] axes;
  private final double heightMillis;
  private final double adjustmentMillis;
  private final double error;

  /** Takes ownership of the array. */
  Coordinate(double[] axes, double heightMillis, double adjustmentMillis, double error) {
    this.axes = axes;
    this.heightMillis = heightMillis;
    this.adjustmentMillis = adjustmentMillis;
    this.error = error;
  }

  /** Returns the coordinate of a node without samples. */
  public static Coordinate start() {
    return START;
  }

  /** Whether this coordinate is based on measurements. */
  public boolean found() {
    return error < MAX_ERROR;
  }

  /** Returns the relative error of estimates, from 0.01 to 1.5. */
  public double error() {
    return error;
  }

  double heightMillis() {
    return heightMillis;
  }

  double axis(int i) {
    return axes[i];
  }

  /** Estimates the round-trip time to another coordinate. The estimate is symmetric. */
  public double roundTripMillis(Coordinate other) {
    double raw = rawMillis(other);
    double adjusted = raw + adjustmentMillis + other.adjustmentMillis;
    return adjusted > 0 ? adjusted : raw;
  }

  /** The distance without adjustments. */
  double rawMillis(Coordinate other) {
    return axesMillis(other) + heightMillis + other.heightMillis;
  }

  /** The Euclidean distance, without heights. */
  double axesMillis(Coordinate other) {
    double sum = 0;
    for (int i = 0; i < AXES; i++) {
      double d = axes[i] - other.axes[i];
      sum += d * d;
    }
    return Math.sqrt(sum);
  }

  /** Returns the encoded axes, the first in the highest bits. */
  public long axesBits() {
    return bits(bits(bits(bits(0, axes[0]), axes[1]), axes[2]), axes[3]);
  }

  /** Returns the encoded height, adjustment and error in the low six bytes; never 0. */
  public long restBits() {
    return bits(bits(bits(0, heightMillis), adjustmentMillis), error);
  }

  private static long bits(long before, double next) {
    return before << Short.SIZE | Short.toUnsignedLong(Float.floatToFloat16((float) next));
  }

  /** Decodes a coordinate; returns null if a component is out of range. */
  public static @Nullable Coordinate ofBits(long axesBits, long restBits) {
    double[] axes = new double[AXES];
    boolean sane = true;
    for (int i = 0; i < AXES; i++) {
      axes[i] = half(axesBits, AXES - 1 - i);
      sane &= within(axes[i]);
    }
    double height = half(restBits, 2);
    double adjustment = half(restBits, 1);
    double error = half(restBits, 0);
    sane &= height >= 0 && within(height) && within(adjustment) && error > 0 && error <= MAX_ERROR;
    return sane ? new Coordinate(axes, height, adjustment, Math.max(MIN_ERROR, error)) : null;
  }

  private static double half(long bits, int place) {
    return Float.float16ToFloat((short) (bits >>> (place * Short.SIZE)));
  }

  /** Returns the wire encoding. */
  public ByteString bytes() {
    byte[] bytes = new byte[BYTES];
    write(axesBits(), bytes, 0, Long.BYTES);
    write(restBits(), bytes, Long.BYTES, BYTES);
    return UnsafeByteOperations.unsafeWrap(bytes);
  }

  private static void write(long bits, byte[] bytes, int from, int to) {
    for (int i = from; i < to; i++) {
      bytes[i] = (byte) (bits >>> ((to - 1 - i) * Byte.SIZE));
    }
  }

  /** Decodes a coordinate; returns null if the length is wrong or a component is out of range. */
  public static @Nullable Coordinate read(ByteString bytes) {
    if (bytes.size() != BYTES) {
      return null;
    }
    return ofBits(bits(bytes, 0, Long.BYTES), bits(bytes, Long.BYTES, BYTES));
  }

  private static long bits(ByteString bytes, int from, int to) {
    long bits = 0;
    for (int i = from; i < to; i++) {
      bits = bits << Byte.SIZE | Byte.toUnsignedLong(bytes.byteAt(i));
    }
    return bits;
  }

  /** Whether a component of a coordinate is in range; false for NaN. */
  private static boolean within(double millis) {
    return Math.abs(millis) <= MAX_MILLIS;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Coordinate c
        && Arrays.equals(axes, c.axes)
        && heightMillis == c.heightMillis
        && adjustmentMillis == c.adjustmentMillis
        && error == c.error;
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(axes);
  }

  @Override
  public String toString() {
    return Arrays.toString(axes)
        + " height "
        + heightMillis
        + " adjustment "
        + adjustmentMillis
        + " error "
        + error;
  }
}
