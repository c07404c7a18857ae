package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.api.view.AttachRequest;
import io.weft.node.api.view.NetworkCreation;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One namespace with two endpoints of the same network. */
@Tag("netns")
@Tag("ci")
@SharedLab.Use
final class SharedNamespaceTest {
  private static final String NETWORK = "twice";

  @Test
  void everyAddressIsReachableAndADetachRemovesItsRules(AcceptanceLab lab) throws Exception {
    lab.client(1).createNetwork(NetworkCreation.overlay(NETWORK, "10.187.0.0/16", "fd00:187::/64"));
    Path client = lab.attach(1, NETWORK, "twice-client").netns();
    var first = lab.attach(2, NETWORK, "twice-first");
    var second =
        lab.client(2)
            .attach(
                new AttachRequest(
                    NETWORK,
                    first.netns().toString(),
                    null,
                    "twice-second",
                    null,
                    null,
                    null,
                    null,
                    null,
                    null));
    String second6 = Objects.requireNonNull(second.ip6());
    try (var _ = new TestBackend(first)) {
      for (String ip : new String[] {first.view().ip(), second.ip(), second6}) {
        until(
            ip + " responds",
            () -> ServiceRig.probe(client, ip, TestBackend.PORT).startsWith("twice-first"));
      }
    }
    String rules = "nsenter --net=" + first.netns() + " sh -c 'ip rule; ip -6 rule'";
    assertThat(lab.sh(2, rules)).contains(second.ip() + " ", second6 + " ");
    lab.client(2).detach("twice-second");
    until(
        "its rules are gone",
        () ->
            lab.sh(2, rules)
                .lines()
                .noneMatch(
                    rule -> rule.contains(second.ip() + " ") || rule.contains(second6 + " ")));
  }
}
