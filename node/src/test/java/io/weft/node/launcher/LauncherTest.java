package io.weft.node.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.process.CallerLocale;
import io.weft.linux.process.Subprocess;
import io.weft.testing.Programs;
import io.weft.vxlan.detached.JvmFlags;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher of a package, with a Java that only says how it was called. */
final class LauncherTest {
  @TempDir Path folder = Path.of("unset");
  private Path home = Path.of("unset");
  private Path jdk = Path.of("unset");

  @BeforeEach
  void install() throws IOException {
    home = Files.createDirectories(folder.resolve("opt weft"));
    Files.copy(Path.of("../weft"), home.resolve("weft"));
    Files.setPosixFilePermissions(
        home.resolve("weft"), PosixFilePermissions.fromString("rwxr-xr-x"));
    jdk = fakeJdk("jdk25", "25.0.1");
  }

  private Path fakeJdk(String name, String version) throws IOException {
    Path made = Files.createDirectories(folder.resolve(name).resolve("bin")).resolveSibling(".");
    Path java = folder.resolve(name).resolve("bin").resolve("java");
    Files.writeString(java, "#!/bin/sh\nprintf '%s\\n' \"" + name + "\" \"$@\"\nexit 6\n");
    Files.setPosixFilePermissions(java, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.writeString(made.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    return made.normalize();
  }

  private record Outcome(int code, List<String> lines) {}

  private Outcome weft(Path javaHome, String... args) throws Exception {
    List<String> command = new ArrayList<>(List.of(home.resolve("weft").toString()));
    command.addAll(List.of(args));
    ProcessBuilder builder = Programs.command(command).redirectErrorStream(true);
    builder.environment().put("JAVA_HOME", javaHome.toString());
    builder.environment().remove("WEFT_JAVA_FLAGS");
    Process process = builder.start();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    return new Outcome(process.exitValue(), text.lines().toList());
  }

  private void addJars(String... names) throws IOException {
    Files.createDirectories(home.resolve("lib"));
    for (String name : names) {
      Files.writeString(home.resolve("lib").resolve(name), "");
    }
  }

  @Test
  void anInstallationWithoutItsJarsSaysSoInOneLine() throws Exception {
    Outcome outcome = weft(jdk, "version");
    assertThat(outcome.code()).isEqualTo(5);
    assertThat(outcome.lines())
        .hasSize(1)
        .first()
        .asString()
        .contains("installation is incomplete");
  }

  @Test
  void argumentsAndExitCodePassThroughUnchanged() throws Exception {
    addJars("b.jar", "a.jar");
    Outcome outcome = weft(jdk, "lab", "exec", "1", "--", "echo", "a b", "$HOME", "");
    assertThat(outcome.code()).isEqualTo(6);
    List<String> lines = outcome.lines();
    int main = lines.indexOf("io.weft.node.cli.WeftMain");
    assertThat(lines.subList(main + 1, lines.size()))
        .containsExactly("lab", "exec", "1", "--", "echo", "a b", "$HOME", "");
    assertThat(lines.get(main - 1))
        .isEqualTo(home.toRealPath() + "/lib/a.jar:" + home.toRealPath() + "/lib/b.jar");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "C", "de_DE.ISO-8859-1"})
  void javaGetsUtf8AndTheUsersProgramsGetTheirOwnLocale(String locale) throws Exception {
    addJars("a.jar");
    Files.writeString(jdk.resolve("bin/java"), "#!/bin/sh\nexec env\n");
    Map<String, String> caller =
        locale.isEmpty() ? Map.of() : Map.of("LC_ALL", locale, "LANGUAGE", "de");
    ProcessBuilder builder = Programs.command(home.resolve("weft").toString(), "agent");
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().put("JAVA_HOME", jdk.toString());
    builder.environment().putAll(caller);
    Map<String, String> seen = new TreeMap<>();
    Subprocess.run(builder.redirectErrorStream(true), Duration.ofMinutes(1))
        .output()
        .lines()
        .filter(line -> line.matches("\\w*(LC_ALL|LANGUAGE)=.*"))
        .forEach(line -> seen.put(line.split("=", 2)[0], line.split("=", 2)[1]));
    assertThat(seen).containsEntry("LC_ALL", "C.UTF-8").containsEntry("LANGUAGE", "");
    CallerLocale.restore(seen);
    assertThat(seen).isEqualTo(caller);
  }

  @Test
  void shortCommandsAreToldToStartFastAndTheAgentToRunWell() throws Exception {
    addJars("a.jar");
    assertThat(weft(jdk, "members").lines()).contains("-XX:TieredStopAtLevel=1");
    assertThat(weft(jdk, "agent").lines())
        .doesNotContain("-XX:TieredStopAtLevel=1")
        .contains("-Xmx1g", "--enable-native-access=ALL-UNNAMED");
  }

  @Test
  void aCopyWithoutSignatureStandsInUnlessItsJarIsNewerOrTheJdkWantsSignatures() throws Exception {
    addJars("a.jar");
    Path jar = home.toRealPath().resolve("lib/a.jar");
    Path copy = Files.createDirectory(home.toRealPath().resolve("cache")).resolve("a.jar");
    Files.setLastModifiedTime(Files.createFile(copy), FileTime.fromMillis(2_000_000));
    assertThat(weft(jdk, "members").lines()).contains(jar.toString());

    Files.setLastModifiedTime(jar, FileTime.fromMillis(1_000_000));
    assertThat(weft(jdk, "members").lines()).contains(copy.toString());

    Files.writeString(
        jdk.resolve("release"), "IMPLEMENTOR=\"Oracle Corporation\"\n", StandardOpenOption.APPEND);
    assertThat(weft(jdk, "members").lines()).contains(jar.toString());
  }

  @Test
  void prepareReportsAFailedArchiveAndRemovesTheOldOne() throws Exception {
    addJars("a.jar");
    Path old = Files.createFile(Files.createDirectory(home.resolve("cache")).resolve("agent.aot"));

    Outcome outcome = weft(jdk, "prepare");

    assertThat(outcome.code()).isEqualTo(5);
    assertThat(outcome.lines()).singleElement().asString().contains("did not create an AOT cache");
    assertThat(old).doesNotExist();
  }

  @Test
  void aCacheIsIgnoredAfterAMoveOrOnceAJarIsReplacedEvenByAnOlderOne() throws Exception {
    addJars("a.jar");
    Path java = jdk.resolve("bin/java");
    String train =
        "case $3 in *StartupCaches) cd \"$4\"; touch agent.aot cli.aot encryptor.aot; esac\n";
    Files.writeString(java, Files.readString(java).replace("exit", train + "exit"));
    assertThat(weft(jdk, "prepare").code()).isZero();
    String flag = "-XX:AOTCache=" + home.toRealPath().resolve("cache/cli.aot");
    assertThat(weft(jdk, "members").lines()).contains(flag).containsAll(JvmFlags.COMMON);

    Path original = home;
    home = Files.move(original, original.resolveSibling("moved"));
    assertThat(weft(jdk, "members").lines())
        .contains(home.toRealPath() + "/lib/a.jar")
        .noneMatch(word -> word.contains("AOTCache") || word.contains("weft.caches"));
    home = Files.move(home, original);
    assertThat(weft(jdk, "members").lines()).contains(flag);

    Files.setLastModifiedTime(home.resolve("lib/a.jar"), FileTime.fromMillis(1_000_000));
    assertThat(weft(jdk, "members").lines()).doesNotContain(flag);
  }

  @Test
  void toolsStayOffTheAgentsClassPath() throws Exception {
    addJars("a.jar", "b.jar", "weft-lab-1.jar");
    Files.writeString(home.resolve("agent-jars"), "b.jar\n");
    String lib = home.toRealPath() + "/lib/";
    assertThat(weft(jdk, "agent").lines()).contains(lib + "b.jar");
    assertThat(weft(jdk, "-o", "json", "up").lines()).contains(lib + "b.jar");
    String withLab = lib + "b.jar:" + lib + "weft-lab-1.jar";
    assertThat(weft(jdk, "lab", "--help").lines()).contains(withLab);
    assertThat(weft(jdk, "sim").lines()).contains(withLab + ":" + lib + "a.jar");
  }

  @Test
  void aBundledRuntimeIsPreferredToJavaHome() throws Exception {
    addJars("a.jar");
    fakeJdk("opt weft/jre", "25");
    assertThat(weft(jdk, "members").lines().getFirst()).isEqualTo("opt weft/jre");
  }

  @Test
  void aCheckoutWithoutACompilerPrintsTheCommandThatInstallsOne() throws Exception {
    Files.createFile(home.resolve("pom.xml"));
    Outcome outcome = weft(jdk, "version");
    assertThat(outcome.code()).isEqualTo(5);
    assertThat(outcome.lines())
        .singleElement()
        .asString()
        .containsPattern("or run: .*((install|add) .*25|jdk-openjdk)");
  }

  @ParameterizedTest
  @CsvSource({
    "debian, '', trixie, apt-get install -y, apt-get install -y openjdk-25-jdk-headless",
    "debian, '', bookworm, apt-get install -y, apt-get install -y temurin-25-jdk",
    "ubuntu, debian, noble, apt-get install -y, apt-get install -y openjdk-25-jdk-headless",
    "pop, ubuntu debian, focal, apt-get install -y, apt-get install -y temurin-25-jdk",
    "fedora, '', '', dnf install -y, dnf install -y java-25-openjdk-devel",
    "rhel, fedora, '', dnf install -y, dnf install -y java-25-openjdk-devel",
    "rocky, rhel centos fedora, '', dnf install -y, dnf install -y java-25-openjdk-devel",
    "amzn, fedora, '', dnf install -y, dnf install -y java-25-amazon-corretto-devel",
    "opensuse-leap, suse opensuse, '', zypper install -y, zypper install -y java-25-openjdk-devel",
    "arch, '', '', pacman -S, pacman -S jdk-openjdk",
    "alpine, '', '', apk add, apk add openjdk25-jdk",
    "gentoo, '', '', YOUR_PACKAGE_MANAGER install, sdk install java 25-tem && sdk install",
    ", , , YOUR_PACKAGE_MANAGER install, sdk install java 25-tem && sdk install"
  })
  void installCommandsFollowTheDistributionWhateverIsOnThePath(
      String id, String like, String codeName, String forPackages, String forJdk) throws Exception {
    Path osRelease = folder.resolve("os-release");
    if (id != null) {
      Files.writeString(
          osRelease, "ID=%s\nID_LIKE=\"%s\"\nVERSION_CODENAME=%s\n".formatted(id, like, codeName));
    }
    // These functions stand for a machine with every package manager and without Maven.
    String programs =
        """
        id() { echo 1000; }
        command() { [ "$2" != mvn ]; }
        """;
    Path launcher = home.resolve("weft");
    Files.writeString(
        launcher,
        Files.readString(launcher)
            .replace("/etc/os-release", "'" + osRelease + "'")
            .replace("# --- go", programs + "#"));
    Files.createFile(home.resolve("pom.xml"));

    assertThat(weft(jdk, "version").lines()).singleElement().asString().endsWith(forJdk + " maven");

    Files.copy(jdk.resolve("bin/java"), jdk.resolve("bin/javac"));
    assertThat(weft(jdk, "version").lines())
        .singleElement()
        .asString()
        .endsWith("sudo " + forPackages + " maven");
  }

  /** Replaces the launcher's probes, for systems that a test cannot set up. */
  private void withoutNamespaces(int uid, String overrides) throws IOException {
    addJars("a.jar", "weft-chaos-1.jar");
    Files.writeString(home.resolve("agent-jars"), "a.jar\n");
    String probes =
        """
        id() { echo %s; }
        unshare() { false; }
        in_container() { false; }
        %s
        """
            .formatted(uid, overrides);
    Path launcher = home.resolve("weft");
    Files.writeString(launcher, Files.readString(launcher).replace("# --- go", probes + "#"));
  }

  @ParameterizedTest
  @CsvSource({
    "0, :, root lacks CAP_SYS_ADMIN",
    "0, in_container() { true; }, start it with: --user root --cap-add SYS_ADMIN",
    "1000, sysctl_value() { echo 1; }, sysctl kernel.apparmor_restrict_unprivileged_userns=0",
    "1000, sysctl_value() { echo 0; }, sysctl kernel.unprivileged_userns_clone=1"
  })
  void withoutNamespacesTheDemoIsSimulatedAndTheRestFailsBeforeTheBuild(
      int uid, String system, String remedy) throws Exception {
    withoutNamespaces(uid, system);
    List<String> lines = weft(jdk, "-o", "table", "demo", "--hosts", "4").lines();
    assertThat(lines.getFirst()).contains("will be simulated", remedy);
    assertThat(lines).endsWith("4", "--simulated").anyMatch(line -> line.endsWith("chaos-1.jar"));

    Files.createFile(home.resolve("pom.xml"));
    for (String command : List.of("demo --real", "demo --keep", "lab up", "chaos run")) {
      Outcome outcome = weft(jdk, command.split(" ", -1));
      assertThat(outcome.code()).as(command).isEqualTo(4);
      assertThat(outcome.lines()).singleElement().asString().contains(remedy);
    }
  }

  @ParameterizedTest
  @CsvSource({"0, 6", "1000, 4"})
  void jsonIsNeverSimulated(int uid, int code) throws Exception {
    withoutNamespaces(uid, "");
    Outcome outcome = weft(jdk, "demo", "-o", "json");
    assertThat(outcome.code()).isEqualTo(code);
    assertThat(outcome.lines()).noneMatch(line -> line.contains("simulated"));
  }

  @Test
  void anOldJavaIsPassedOver() throws Exception {
    addJars("a.jar");
    Path old = fakeJdk("jdk17", "17.0.9");
    assertThat(weft(old, "members").lines().getFirst()).isNotEqualTo("jdk17");
  }

  @Test
  void aLinkToTheLauncherFindsItsHome() throws Exception {
    addJars("a.jar");
    Path link = Files.createSymbolicLink(folder.resolve("link"), home.resolve("weft"));
    Path real = home;
    home = Files.createDirectories(folder.resolve("bin"));
    Files.createSymbolicLink(home.resolve("weft"), link);
    assertThat(weft(jdk, "members").lines()).contains(real.toRealPath() + "/lib/a.jar");
  }
}
