package io.weft.node.resource.members;

import io.weft.gossip.Member;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.RttView;
import io.weft.node.control.MemberLookup;
import io.weft.overlay.agent.query.PeerQueries;
import io.weft.security.identity.NodeId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The round trip between two members that a user names. */
final class RoundTrips {
  private RoundTrips() {}

  /**
   * The round-trip time between two members, as this host knows it.
   *
   * @param to null for this host
   * @throws ApiException of kind NOT_FOUND_OR_FALSE or USAGE if a member is unknown or ambiguous,
   *     and NOT_FOUND_OR_FALSE if the time is not known yet
   */
  static RttView between(PeerQueries core, String from, @Nullable String to) {
    List<Member> members = core.members();
    NodeId one = MemberLookup.find(members, from);
    NodeId two = to == null ? core.self().id() : MemberLookup.find(members, to);
    String oneName = name(members, one);
    String twoName = name(members, two);
    if (one.equals(two)) {
      throw new ApiException(
          ErrorKind.USAGE,
          to == null
              ? oneName + " is the local host: specify another member"
              : "both are " + oneName + ": specify two different members");
    }
    return core.roundTrip(one, two)
        .map(found -> new RttView(oneName, twoName, found.millis(), found.measured()))
        .orElseThrow(() ->
            new ApiException(
                ErrorKind.NOT_FOUND_OR_FALSE,
                ("the round-trip time between %s and %s is not known yet: retry after both have responded"
                        + " to a few UDP probes from this host (about one every %d s)")
                    .formatted(oneName, twoName, members.size())));
  }

  private static String name(List<Member> members, NodeId id) {
    return members.stream()
        .filter(m -> m.id().equals(id))
        .map(Member::name)
        .findFirst()
        .orElse(id.shortForm());
  }
}
