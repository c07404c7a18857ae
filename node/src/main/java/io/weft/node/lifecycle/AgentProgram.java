package io.weft.node.lifecycle;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.vxlan.detached.JvmFlags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The command prefixes that start {@code weft} as an agent or as a short-lived command. */
public record AgentProgram(List<String> agentPrefix, List<String> shortPrefix) {
  /** Extra JVM flags, as for the launcher. */
  private static final String FLAGS_VARIABLE = "WEFT_JAVA_FLAGS";

  private static final List<String> AGENT_FLAGS =
      List.of(
          "-Xms16m",
          "-XX:NewSize=8m",
          "-XX:MaxNewSize=96m",
          "-XX:NewRatio=5",
          "-Xmx1g",
          "-XX:CompileThresholdScaling=4",
          "-XX:MinHeapFreeRatio=10",
          "-XX:MaxHeapFreeRatio=20",
          "-XX:-ShrinkHeapInSteps",
          "-XX:TrimNativeHeapInterval=10000",
          "-XX:NmethodSweepActivity=100",
          "-XX:FreqInlineSize=150",
          "-XX:InlineSmallCode=1000",
          "-XX:LoopOptsCount=5",
          "-XX:PerMethodTrapLimit=1",
          "-XX:PerBytecodeTrapLimit=0",
          "-XX:TypeProfileLevel=0",
          "-Dfile.encoding=UTF-8");

  public AgentProgram {
    agentPrefix = List.copyOf(agentPrefix);
    shortPrefix = List.copyOf(shortPrefix);
  }

  /** Uses this process's JVM, class path and AOT cache. */
  public static AgentProgram ofThisProcess(String mainClass) {
    List<String> archive = JvmFlags.cache(System.getProperty(JvmFlags.CACHES_PROPERTY), "agent");
    return of(archive, System.getProperty("java.class.path"), mainClass);
  }

  /** Uses this process's JVM with extra flags and the given class path. */
  public static AgentProgram of(List<String> flags, String classPath, String mainClass) {
    List<String> java = new ArrayList<>();
    java.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    java.addAll(JvmFlags.COMMON);
    java.addAll(AGENT_FLAGS);
    java.addAll(flags);
    String more = System.getenv().getOrDefault(FLAGS_VARIABLE, "").strip();
    if (!more.isEmpty()) {
      java.addAll(List.of(more.split("\\s+", -1)));
    }
    List<String> main = List.of("-cp", classPath, mainClass);
    List<String> quick = new ArrayList<>(java);
    quick.add("-XX:TieredStopAtLevel=1");
    java.addAll(main);
    quick.addAll(main);
    return new AgentProgram(java, quick);
  }

  /** Uses another build's launcher, which must be executable. */
  public static AgentProgram ofLauncher(Path launcher) {
    if (!Files.isRegularFile(launcher) || !Files.isExecutable(launcher)) {
      throw new ApiException(
          ErrorKind.USAGE,
          launcher + " is not executable: specify the 'weft' launcher of another build");
    }
    List<String> command = List.of(launcher.toAbsolutePath().toString());
    return new AgentProgram(command, command);
  }

  /** A copy of this program, advertising at most this feature level. */
  public AgentProgram withMaxFeatureLevel(int level) {
    List<String> env = List.of("env", "WEFT_MAX_FEATURE_LEVEL=" + level);
    return new AgentProgram(with(env, agentPrefix), with(env, shortPrefix));
  }

  public List<String> agent(Path config) {
    return with(agentPrefix, List.of("agent", "--config", config.toString()));
  }

  public List<String> init(Path config) {
    return with(shortPrefix, List.of("init", "--config", config.toString(), "-o", "json"));
  }

  public List<String> join(Path config, String seed, String token) {
    return with(
        shortPrefix,
        List.of("join", seed, "--token", token, "--config", config.toString(), "-o", "json"));
  }

  private static List<String> with(List<String> prefix, List<String> rest) {
    List<String> all = new ArrayList<>(prefix);
    all.addAll(rest);
    return all;
  }
}
