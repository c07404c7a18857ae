package io.weft.gossip.coordinate;

import com.google.protobuf.ByteString;
import java.util.random.RandomGenerator;

/**
 * Maintains this node's coordinate with the Vivaldi spring model (Dabek et al., figure 3, and
 * section 5.4 for heights). Gravity prevents drift (Ledlie et al., 2007), and an adjustment term
 * absorbs recent residuals (Lee, Zhang, Sahu and Saha: On Suitability of Euclidean Embedding for
 * Host-Based Network Coordinate Systems, IEEE/ACM Transactions on Networking 18(1), 2010).
 * Constants follow Vivaldi, and serf for the window, error and height.
 *
 * <p>A peer can lie about its coordinate or delay its acks, so one sample moves the coordinate by
 * at most a quarter of this node's typical (67th percentile) round-trip time.
 */
public final class Vivaldi {
  /** Maximum weight of one sample in the error estimate. */
  private static final double ERROR_GAIN = 0.25;

  /** Maximum fraction of the residual that one sample corrects. */
  private static final double STEP_GAIN = 0.25;

  /** Number of samples averaged for the adjustment. */
  private static final int WINDOW = 20;

  /** Each step pulls towards the origin by (distance / this) squared. */
  private static final double GRAVITY_MILLIS = 500;

  private static final double MIN_ROUND_TRIP_MILLIS = 0.01;

  /** Lower bound of the step limit. */
  private static final double MIN_STEP_LIMIT_MILLIS = 0.1;

  // Factors for samples above and below the typical RTT; it converges to the 67th percentile.
  private static final double TYPICAL_UP = 1.5625;
  private static final double TYPICAL_DOWN = 1.25;

  /** Closer coordinates coincide, and separate in a random direction. */
  private static final double EPSILON_MILLIS = 1e-6;

  private final RandomGenerator random;

  // The coordinate is updated in place, to avoid two allocations and cache misses per ack.
  private final double[] axes = new double[Coordinate.AXES];
  private double heightMillis = Coordinate.MIN_HEIGHT_MILLIS;
  private double adjustmentMillis;
  private double error = Coordinate.MAX_ERROR;

  private final float[] residuals = new float[WINDOW];
  private double residualSum;
  private int next;
  private double typicalMillis;

  /**
   * Starts at the origin.
   *
   * @param random picks a direction when two coordinates coincide
   */
  public Vivaldi(RandomGenerator random) {
    this.random = random;
  }

  /** Returns this node's coordinate. */
  public Coordinate own() {
    return new Coordinate(axes.clone(), heightMillis, adjustmentMillis, error);
  }

  /** Returns this node's encoded coordinate. */
  public ByteString bytes() {
    return own().bytes();
  }

  /**
   * Updates the coordinate with a sample.
   *
   * @param roundTripMillis ignored if NaN or above 10 s
   */
  public void measured(double roundTripMillis, Coordinate peer) {
    if (!(roundTripMillis <= Coordinate.MAX_MILLIS)) {
      return;
    }
    double rtt = Math.max(MIN_ROUND_TRIP_MILLIS, roundTripMillis);
    double stepLimit = stepLimit(rtt);
    double between = axesMillis(peer);
    double raw = rawMillis(between, peer);
    double residual = rtt - raw;
    double weight = error / (error + peer.error());
    double share = ERROR_GAIN * weight;
    error =
        Math.clamp(
            share * Math.min(Math.abs(residual) / rtt, Coordinate.MAX_ERROR) + (1 - share) * error,
            Coordinate.MIN_ERROR,
            Coordinate.MAX_ERROR);
    move(peer, between, raw, Math.clamp(STEP_GAIN * weight * residual, -stepLimit, stepLimit));
    double left = rtt - rawMillis(axesMillis(peer), peer);
    adjustmentMillis = adjustment(Math.clamp(left, -stepLimit, stepLimit));
  }

  private double axesMillis(Coordinate peer) {
    double sum = 0;
    for (int i = 0; i < axes.length; i++) {
      double d = axes[i] - peer.axis(i);
      sum += d * d;
    }
    return Math.sqrt(sum);
  }

  private double rawMillis(double between, Coordinate peer) {
    return between + heightMillis + peer.heightMillis();
  }

  /** Updates the typical RTT and returns the step limit. */
  private double stepLimit(double rtt) {
    double typical =
        typicalMillis == 0
            ? rtt
            : rtt > typicalMillis ? typicalMillis * TYPICAL_UP : typicalMillis / TYPICAL_DOWN;
    typicalMillis = Math.clamp(typical, MIN_ROUND_TRIP_MILLIS, Coordinate.MAX_MILLIS);
    return Math.max(MIN_STEP_LIMIT_MILLIS, STEP_GAIN * typicalMillis);
  }

  /**
   * Moves away from the peer, or towards it if {@code step} is negative.
   *
   * @param between the Euclidean distance
   * @param raw the distance including both heights
   */
  private void move(Coordinate peer, double between, double raw, double step) {
    double height = heightMillis;
    if (between < EPSILON_MILLIS) {
      double[] unit = randomDirection();
      for (int i = 0; i < axes.length; i++) {
        axes[i] += step * unit[i];
      }
    } else {
      double scale = step / raw;
      for (int i = 0; i < axes.length; i++) {
        axes[i] += scale * (axes[i] - peer.axis(i));
      }
      height += scale * (height + peer.heightMillis());
    }
    double length = length(axes);
    double pull = length / (GRAVITY_MILLIS * GRAVITY_MILLIS); // (length / gravity)^2 / length
    for (int i = 0; i < axes.length; i++) {
      axes[i] = Math.clamp(axes[i] - pull * axes[i], -Coordinate.MAX_MILLIS, Coordinate.MAX_MILLIS);
    }
    heightMillis = Math.clamp(height, Coordinate.MIN_HEIGHT_MILLIS, Coordinate.MAX_MILLIS);
  }

  private double[] randomDirection() {
    double[] unit = new double[Coordinate.AXES];
    for (int i = 0; i < unit.length; i++) {
      unit[i] = random.nextDouble() - 0.5;
    }
    double length = length(unit);
    if (length == 0) {
      unit[0] = 1;
      return unit;
    }
    for (int i = 0; i < unit.length; i++) {
      unit[i] /= length;
    }
    return unit;
  }

  private static double length(double[] vector) {
    double sum = 0;
    for (double axis : vector) {
      sum += axis * axis;
    }
    return Math.sqrt(sum);
  }

  /** Half the mean recent residual; the peer contributes the other half. */
  private double adjustment(double residualMillis) {
    residualSum += (float) residualMillis - residuals[next];
    residuals[next] = (float) residualMillis;
    next = (next + 1) % WINDOW;
    return residualSum / (2 * WINDOW);
  }
}
