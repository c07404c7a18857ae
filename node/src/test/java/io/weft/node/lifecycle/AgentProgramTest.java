package io.weft.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** What a lab shows of an agent's memory holds for a real host only with the same flags. */
class AgentProgramTest {
  @Test
  void aLabGivesItsAgentsTheFlagsOfTheLauncher() throws IOException {
    String launcher = Files.readString(Path.of("../weft"));
    String flags = variable(launcher, "agent_flags") + " " + variable(launcher, "common_flags");

    List<String> command = AgentProgram.of(List.of("-Dmore"), "classes", "Main").agentPrefix();

    assertThat(command.subList(1, command.indexOf("-Dmore")))
        .containsExactlyInAnyOrder(flags.split("\\s+", -1));
  }

  private static String variable(String script, String name) {
    Matcher line = Pattern.compile("(?m)^" + name + "=\"([^\"]*)\"$").matcher(script);
    assertThat(line.find()).as("the launcher sets %s", name).isTrue();
    return line.group(1);
  }
}
