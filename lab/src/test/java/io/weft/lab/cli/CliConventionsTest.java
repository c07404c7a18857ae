package io.weft.lab.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.cli.CommandProvider;
import io.weft.node.cli.WeftMain;
import io.weft.node.cli.common.ResourceType;
import io.weft.node.http.ApiServer;
import io.weft.node.testing.ListedAgent;
import io.weft.testing.Programs;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

final class CliConventionsTest {
  private static final CommandLine ALL_COMMANDS =
      WeftMain.commandLine(WeftMain.commands(ServiceLoader.load(CommandProvider.class)));

  @TempDir Path directory = Path.of("unset");
  private final ListedAgent agent = new ListedAgent();
  private ApiServer server;

  @BeforeEach
  void start() {
    server = ApiServer.start(directory.resolve("weft.sock"), agent.router());
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void typosGetOneLineWithASuggestion() {
    assertThat(weft(2, "stauts")).hasLineCount(1).contains("did you mean 'status'?");
    assertThat(weft(2, "network craete blue")).contains("did you mean 'create'?");
    assertThat(weft(2, "network create blue --subent=10.0.0.0/8"))
        .contains("did you mean '--subnet'?");
    assertThat(weft(2, "help network craete")).contains("did you mean 'create'?");
    assertThat(weft(2, "xyzzy")).contains("unknown command").doesNotContain("did you mean");
    assertThat(weft(1, "service inspect webb")).contains("did you mean 'web'?");
  }

  @Test
  void aMistypedFlagIsReportedBeforeTheErrorsThatItCauses() {
    Map.of(
            "service create web --netwrok blue", "did you mean '--network'?",
            "policy suggest --egres", "did you mean '--egress'?",
            "network --sockt x ls", "did you mean '--socket'?",
            "status -output json", "did you mean '--output'?",
            "status --json", "did you mean '-o json'?",
            "attach --network blue", "give NETWORK without a flag")
        .forEach((line, hint) -> assertThat(weft(2, line)).hasLineCount(1).contains(hint));
  }

  @Test
  void helpFindsEveryPageByItsBareName() throws IOException {
    String before = System.setProperty("weft.home", "..");
    Path docs = Path.of("../docs");
    try (Stream<Path> files = Files.walk(docs)) {
      for (Path file : files.filter(f -> f.toString().endsWith(".md")).toList()) {
        String page = docs.relativize(file).toString().replace(".md", "");
        assertThat(help(page.replaceAll(".*/", "")))
            .as(page)
            .containsAnyOf(Files.readString(file), "  weft help " + page + "\n");
      }
      assertThat(weft(0, "help compose")).isEqualTo(weft(0, "help guides/compose"));
      assertThat(weft(0, "help dns")).startsWith("Usage:").contains("weft help guides/dns");
      assertThat(weft(2, "help compsoe")).hasLineCount(1).contains("did you mean 'compose'?");
      assertThat(weft(0, "help egress")).containsPattern("weft help guides/policy +Egress");
      assertThat(weft(0, "help operations/firewall"))
          .containsPattern("weft help operations/underlay +Open the firewall's ports");
      assertThat(weft(2, "help (.*")).contains("no page or command");
      assertThat(weft(1, "help guides/")).contains("no page or command");
      assertThat(weft(1, "help guides/backup")).contains("did you mean 'backup'?");
    } finally {
      System.getProperties().compute("weft.home", (_, _) -> before);
    }
  }

  @Test
  void theProductionGuidesPolicyClosesOnlyTheMetadataService(@TempDir Path directory)
      throws IOException {
    String page = Files.readString(Path.of("../docs/guides/production.md"));
    Path file =
        Files.writeString(
            directory.resolve("policy.yaml"),
            page.replaceFirst("(?s).*?```yaml\n(.*?)```.*", "$1")
                + """
                ---
                name: expected
                network: shop
                tests:
                  - {from: {app: web}, to: 169.254.169.254, deny: [tcp/80]}
                  - {from: {app: web}, to: "fd00:ec2::254", deny: [tcp/80]}
                  - {from: {app: web}, to: example.com, allow: [tcp/443]}
                  - {from: {app: web}, to: {app: db}, allow: [tcp/5432]}
                """);
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    assertThat(WeftMain.run(out, out, "check", "-f", file.toString())).as("%s", text).isZero();
    assertThat(text.toString()).contains("tests passed: 4");
  }

  @Test
  void helpIsGroupedAndReachesNestedCommands() {
    assertThat(weft(0, "help --all"))
        .containsSubsequence(
            "Setup commands:",
            "init",
            "Network commands:",
            "attach",
            "Other commands:",
            "completion");
    assertThat(weft(0, "help network create")).isEqualTo(weft(0, "network create --help"));
  }

  @Test
  void theTopLevelHelpFitsOneScreen() {
    String help = weft(0, "--help");
    assertThat(help.lines()).hasSizeLessThanOrEqualTo(24).allMatch(line -> line.length() <= 80);
    assertThat(help).contains("  up ", "  explain ", "weft help --all").isEqualTo(weft(0, "help"));
  }

  @Test
  void helpPrintsEveryPageThatAMessageCites() throws IOException {
    String before = System.setProperty("weft.home", "..");
    try (Stream<Path> files = Files.walk(Path.of(".."))) {
      List<String> cited = new ArrayList<>();
      for (Path file : files.filter(f -> f.toString().matches(".*/src/main/.*\\.java")).toList()) {
        Pattern.compile("weft help ([a-z]+/[a-z-]+)")
            .matcher(Files.readString(file))
            .results()
            .forEach(match -> cited.add(match.group(1)));
      }
      assertThat(cited).isNotEmpty().allSatisfy(page -> assertThat(help(page)).startsWith("# "));
      assertThat(weft(0, "help manual")).contains("(guides/docker.md)");
      assertThat(weft(0, "help docs/tutorial.md")).isEqualTo(weft(0, "help tutorial"));
      assertThat(weft(1, "help ../README")).contains("no page");
    } finally {
      System.getProperties().compute("weft.home", (_, _) -> before);
    }
  }

  @Test
  void globalFlagsWorkInAnyPositionAndTheLastOneWins() {
    String json = weft(0, "service ls -o json");
    for (String line :
        List.of(
            "-o json service ls",
            "service --output=json list",
            "-ojson services",
            "-o yaml service ls -o json")) {
      assertThat(weft(0, line)).as(line).isEqualTo(json);
    }
    assertThat(weft(0, "voters -o json set n1")).startsWith("{");
    assertThat(weft(0, "-o json version")).startsWith("{");
    assertThat(weft(2, "network -o")).hasLineCount(1);
  }

  @Test
  void everyResourceCanBeListedAndInspected() {
    for (ResourceType type : ResourceType.values()) {
      // 'weft event NAME' broadcasts an event.
      String name = type == ResourceType.EVENT ? type.plural : type.singular();
      assertThat(weft(0, type.plural))
          .isEqualTo(weft(0, name + " ls"))
          .isEqualTo(weft(0, name + " list"));
      assertThat(weft(1, name + " inspect absent")).contains("no " + type.singular());
    }
    assertThat(weft(0, "node inspect n1"))
        .contains("rack: r1")
        .isEqualTo(weft(0, "host inspect abab"));
    assertThat(weft(0, "voter inspect n1")).contains("role: leader");
    assertThat(weft(0, "key list")).isEqualTo(weft(0, "keys"));
  }

  @Test
  void filtersCombineAsInDocker() {
    weft(0, "network create blue");
    weft(0, "attach blue --name web --label app=web --label tier=front");
    weft(0, "attach blue --name db --label app=db");
    weft(0, "attach red --name web");
    assertThat(weft(0, "endpoints -q -f network=blue -f name=we")).isEqualTo("ep0\n");
    assertThat(weft(0, "endpoints -q -f network=blue -f network=red")).hasLineCount(3);
    assertThat(weft(0, "endpoints -f label=app -f label=tier=front ls -q")).isEqualTo("ep0\n");
    assertThat(weft(0, "endpoints -f network!=blue -o json")).contains("ep2").doesNotContain("ep0");
    assertThat(weft(0, "endpoints -q -f name!=we -f name!=db")).isEqualTo("ep0\nep2\n");
    assertThat(weft(0, "leases -q -f host=n1")).isEqualTo("10.32.0.0/24\n");
    assertThat(weft(0, "members -q -f state=failed")).isEmpty();
    assertThat(weft(2, "endpoints -f colour=red")).contains("use one of id, name");
    assertThat(weft(2, "endpoints -f web")).contains("KEY=VALUE");
    assertThat(weft(2, "endpoint inspect web")).contains("matches 2 endpoints");
    assertThat(weft(0, "endpoint inspect red/web")).contains("id: ep2");
    assertThat(weft(0, "network inspect blue")).contains("ep0", "ep1").doesNotContain("ep2");
    agent.emit("tunnel-up", "a");
    agent.emit("tunnel-down", "a");
    assertThat(weft(0, "events --filter type=tunnel-up")).hasLineCount(1);
  }

  @Test
  void bashCompletesSubcommands() throws Exception {
    assertThat(
            complete(
                "bash",
                "source _weft; COMP_LINE='weft network cr'; COMP_WORDS=($COMP_LINE); COMP_CWORD=2; _complete_weft; echo ${COMPREPLY[@]}"))
        .isEqualTo("create\n");
  }

  @Test
  void fishCompletesSubcommandsOptionsAndValues() throws Exception {
    assertThat(
            complete(
                    "fish",
                    "source _weft; complete -C 'weft -o json network cr'; complete -C 'weft endpoint ls --fi'; complete -C 'weft status -o y'")
                .lines())
        .map(line -> line.split("\t", 2)[0])
        .containsExactly("create", "--filter", "yaml");
  }

  @Test
  void zshCompletesFromItsFunctionPath() throws Exception {
    String script =
        """
        zmodload zsh/zpty
        zpty shell zsh -f
        zpty -w shell 'fpath=($PWD $fpath); autoload compinit; compinit -u -D; weft() { echo "<$*>" }'
        zpty -w shell $'weft -o js\\tnetwork cr\\t--inte\\t; exit'
        zpty -r shell
        """;
    assertThat(complete("zsh", script)).contains("<-o json network create --internal>");
  }

  private String complete(String shell, String script) throws Exception {
    Files.writeString(directory.resolve("_weft"), weft(0, "completion " + shell));
    ProcessBuilder builder =
        Programs.command("timeout", "60", shell, "-c", script)
            .directory(directory.toFile())
            .redirectErrorStream(true);
    builder.environment().put("HOME", directory.toString());
    return new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  /** Reuses one command tree, because building it takes longer than printing a page. */
  private static String help(String topic) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    assertThat(ALL_COMMANDS.setOut(out).setErr(out).execute("help", topic))
        .as("help %s: %s", topic, text)
        .isZero();
    return text.toString();
  }

  private String weft(int exitCode, String line) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    String[] args = ("--socket " + server.socket() + " " + line).split(" ", -1);
    assertThat(WeftMain.run(out, out, args)).as("%s: %s", line, text).isEqualTo(exitCode);
    return text.toString();
  }
}
