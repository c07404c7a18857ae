package io.weft.gossip.core;

import com.google.protobuf.ByteString;
import io.weft.gossip.RoundTrip;
import io.weft.gossip.coordinate.Coordinate;
import io.weft.gossip.coordinate.Vivaldi;
import io.weft.security.identity.NodeId;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Tracks network coordinates. Every ack carries its sender's, so one probe round collects them all.
 */
final class CoordinateTracker {
  private final Members members;
  private final Vivaldi vivaldi;
  private long refused;

  CoordinateTracker(Members members, RandomGenerator random) {
    this.members = members;
    this.vivaldi = new Vivaldi(random);
  }

  /** The coordinate to put in an ack. Empty over links, where RTT is not measured. */
  ByteString encodedFor(Route route) {
    return switch (route) {
      case Route.Datagram d -> vivaldi.bytes();
      case Route.Link l -> ByteString.EMPTY;
    };
  }

  /**
   * Records the RTT of a direct UDP probe.
   *
   * @param reported the member's encoded coordinate; may be empty
   */
  void onSample(MemberEntry entry, double millis, ByteString reported) {
    double filtered = entry.addSample(millis);
    if (reported.isEmpty()) {
      return;
    }
    Coordinate coordinate = Coordinate.read(reported);
    if (coordinate == null) {
      refused++;
      return;
    }
    entry.setCoordinate(coordinate);
    vivaldi.measured(filtered, coordinate);
  }

  /** Number of invalid coordinates received. */
  long refused() {
    return refused;
  }

  /** See {@link GossipCore#roundTrip}. */
  Optional<RoundTrip> roundTrip(NodeId a, NodeId b) {
    NodeId self = members.self().id();
    if (a.equals(self) || b.equals(self)) {
      MemberEntry other = members.get(a.equals(self) ? b : a);
      return other == null || other.pathRttMillis() < 0
          ? Optional.empty()
          : Optional.of(new RoundTrip(MemberViews.micros(other.pathRttMillis()), true));
    }
    Coordinate one = coordinate(a);
    Coordinate two = coordinate(b);
    return a.equals(b) || one == null || two == null
        ? Optional.empty()
        : Optional.of(new RoundTrip(MemberViews.micros(one.roundTripMillis(two)), false));
  }

  /** Null until the member has reported a measured coordinate. */
  private @Nullable Coordinate coordinate(NodeId id) {
    MemberEntry entry = members.get(id);
    Coordinate reported = entry == null ? null : entry.coordinate();
    return reported != null && reported.found() ? reported : null;
  }
}
