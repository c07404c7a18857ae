package io.weft.vxlan.roaming;

import static io.weft.vxlan.roaming.Whereabouts.QUIET_NANOS;
import static io.weft.vxlan.roaming.Whereabouts.STAY_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.vxlan.roaming.Detours.AtHome;
import io.weft.vxlan.roaming.Detours.Detour;
import io.weft.vxlan.xfrm.Mapping;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DetoursTest {
  private static final InetAddress PEER = InetAddress.ofLiteral("192.0.2.1");
  private static final InetSocketAddress HOME = new InetSocketAddress(PEER, 7942);
  private static final InetSocketAddress ELSEWHERE =
      new InetSocketAddress(InetAddress.ofLiteral("198.51.100.7"), 40_000);
  private static final Detour WATCHED = new Detour(HOME, null);
  private static final Detour AWAY = new Detour(HOME, ELSEWHERE);

  private final Detours detours = new Detours();

  private List<Detour> look(long nanos, boolean heardAtHome, InetSocketAddress... from) {
    return detours.look(
        Map.of(PEER, HOME),
        Map.of(PEER, heardAtHome ? AtHome.HEARD : AtHome.SILENT),
        Stream.of(from).map(each -> new Mapping(PEER, each)).toList(),
        nanos);
  }

  private void roam() {
    look(0, false, ELSEWHERE);
    assertThat(look(QUIET_NANOS, false, ELSEWHERE)).containsExactly(AWAY);
  }

  @Test
  void itMovesOnlyWhenHomeWasListenedForAndSilent() {
    assertThat(look(0, false, ELSEWHERE, ELSEWHERE)).containsExactly(WATCHED);
    assertThat(look(QUIET_NANOS - 1, false, ELSEWHERE)).containsExactly(WATCHED);
    assertThat(look(QUIET_NANOS, false)).containsExactly(WATCHED);
    assertThat(look(QUIET_NANOS + 1, false, ELSEWHERE)).containsExactly(AWAY);
  }

  @Test
  void copiesMoveNothingWhileTheOriginalsComeHoweverSeldom() {
    look(0, false, ELSEWHERE);
    for (long nanos = STAY_NANOS / 4; nanos < 3 * STAY_NANOS; nanos += STAY_NANOS / 4) {
      assertThat(look(nanos, true, ELSEWHERE)).containsExactly(WATCHED);
    }
  }

  @Test
  void theNewsOfACopyThatComesALookAfterItsOriginalMovesNothing() {
    look(0, false, ELSEWHERE);
    look(QUIET_NANOS, true);
    assertThat(look(3 * QUIET_NANOS, false, ELSEWHERE)).containsExactly(WATCHED);
  }

  @Test
  void notToHaveListenedIsNoSilence() {
    look(0, false, ELSEWHERE);
    List<Mapping> news = List.of(new Mapping(PEER, ELSEWHERE));
    assertThat(detours.look(Map.of(PEER, HOME), Map.of(), news, QUIET_NANOS))
        .containsExactly(WATCHED);
  }

  @Test
  void whatAFormerRunFollowedLastsAsLongAsAnyOther() {
    detours.resume(HOME, ELSEWHERE, 0);
    assertThat(look(STAY_NANOS, false)).containsExactly(AWAY);
    assertThat(look(STAY_NANOS + 1, false)).isEmpty();
  }

  @Test
  void anythingFromHomeBringsItBack() {
    roam();
    assertThat(look(4 * QUIET_NANOS, true, ELSEWHERE)).containsExactly(WATCHED);
  }

  @Test
  void aPeerThatIsNotHeardElsewhereAnyMoreIsForgotten() {
    roam();
    assertThat(look(QUIET_NANOS + STAY_NANOS, false)).containsExactly(AWAY);
    assertThat(look(QUIET_NANOS + STAY_NANOS + 1, false)).isEmpty();
  }

  @Test
  void newsThatCannotMoveItDoNotKeepItAway() {
    roam();
    assertThat(look(STAY_NANOS, false, new InetSocketAddress(PEER, 1))).containsExactly(AWAY);
    assertThat(look(2 * STAY_NANOS, false)).isEmpty();
  }

  @Test
  void anotherPortAtHomeBeginsNoWatch() {
    assertThat(look(0, false, new InetSocketAddress(PEER, 40_000))).isEmpty();
  }

  @Test
  void aWatchEndsWithItsTunnel() {
    roam();
    List<Mapping> news = List.of(new Mapping(PEER, ELSEWHERE));
    assertThat(detours.look(Map.of(), Map.of(), news, 2 * QUIET_NANOS)).isEmpty();
  }
}
