package io.weft.node.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.node.api.ApiException;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Which member a user means. */
final class MemberLookupTest {
  private final List<Member> members =
      List.of(
          member("01", "a", MemberState.ALIVE),
          member("02", "a", MemberState.FAILED),
          member("03", "b", MemberState.FAILED),
          member("04", "b", MemberState.LEFT));

  private static Member member(String id, String name, MemberState state) {
    PeerAddress address = PeerAddress.parse("10.0.0.1:7940");
    return new Member(id(id), name, address, state, 0, 1, 1, -1, new TreeMap<>(), false);
  }

  private static NodeId id(String twoDigits) {
    return new NodeId(twoDigits.repeat(NodeId.BYTES));
  }

  @Test
  void aMemberIsFoundByItsNameAndByTheBeginningOfItsIdButNotWhenItHasLeft() {
    assertThat(MemberLookup.find(members, "b")).isEqualTo(id("03"));
    assertThat(MemberLookup.find(members, "02020202")).isEqualTo(id("02"));
    assertThat(MemberLookup.find(members, id("01").hex())).isEqualTo(id("01"));
    for (String nobody : List.of("0202020", "04040404", "c")) {
      assertThatThrownBy(() -> MemberLookup.find(members, nobody))
          .isInstanceOf(ApiException.class)
          .hasMessage(
              "no member is named '" + nobody + "'; 'weft members' lists them with their ids");
    }
  }

  @Test
  void aNameOfSeveralMeansTheLowestIdThatIsThereInWhateverOrderTheyAreKnown() {
    List<Member> three =
        List.of(
            member("01", "a", MemberState.FAILED),
            member("02", "a", MemberState.SUSPECT),
            member("03", "a", MemberState.ALIVE));
    assertThat(MemberLookup.find(three, "a")).isEqualTo(id("02"));
    assertThat(MemberLookup.find(three.reversed(), "a")).isEqualTo(id("02"));
  }
}
