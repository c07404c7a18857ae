package io.weft.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.Owner;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DroppedAliasesTest {
  @Test
  void anAliasBeyondTheLimitIsReportedWhileItsEndpointExists() {
    DroppedAliases aliases = new DroppedAliases();
    List<String> given = IntStream.rangeClosed(1, 65).mapToObj(i -> "a" + i).toList();
    aliases.update(
        new Owner(Owner.Kind.NETAVARK, "c", "eth0"),
        new Metadata("web", new TreeMap<>(), given, List.of()));
    List<Problem> problems = new ArrayList<>();
    aliases.problems(_ -> true, problems::add);
    aliases.problems(_ -> false, problems::add);
    assertThat(problems).singleElement().asString().contains("lack the aliases a65,");
  }
}
