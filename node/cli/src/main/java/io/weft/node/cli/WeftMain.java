package io.weft.node.cli;

import io.weft.node.api.Json;
import io.weft.node.cli.common.CommandGroup;
import io.weft.node.cli.diagnostics.ExplainCommand;
import io.weft.node.cli.diagnostics.PingCommand;
import io.weft.node.cli.diagnostics.StatusCommand;
import io.weft.node.cli.diagnostics.TopCommand;
import io.weft.node.cli.diagnostics.TunnelsCommand;
import io.weft.node.cli.diagnostics.VerifyCommand;
import io.weft.node.cli.host.DashboardCommand;
import io.weft.node.cli.host.LeaveCommand;
import io.weft.node.cli.host.TokenCommand;
import io.weft.node.cli.identities.IdentityCommand;
import io.weft.node.cli.keys.CaCommand;
import io.weft.node.cli.keys.KeysCommand;
import io.weft.node.cli.manifests.ApplyCommand;
import io.weft.node.cli.manifests.DiffCommand;
import io.weft.node.cli.members.EventCommand;
import io.weft.node.cli.members.EventsCommand;
import io.weft.node.cli.members.LabelsCommand;
import io.weft.node.cli.members.MembersCommand;
import io.weft.node.cli.members.PeersCommand;
import io.weft.node.cli.members.QueryCommand;
import io.weft.node.cli.members.RttCommand;
import io.weft.node.cli.networks.AttachCommand;
import io.weft.node.cli.networks.DetachCommand;
import io.weft.node.cli.networks.DnsCommand;
import io.weft.node.cli.networks.EndpointsCommand;
import io.weft.node.cli.networks.ExposeCommand;
import io.weft.node.cli.networks.IpamCommand;
import io.weft.node.cli.networks.LeasesCommand;
import io.weft.node.cli.networks.NetworkCommand;
import io.weft.node.cli.networks.NetworksCommand;
import io.weft.node.cli.networks.RouteCommand;
import io.weft.node.cli.networks.UnexposeCommand;
import io.weft.node.cli.policies.FlowsCommand;
import io.weft.node.cli.policies.PolicyCommand;
import io.weft.node.cli.registry.VotersCommand;
import io.weft.node.cli.services.DiscoveryCommand;
import io.weft.node.cli.services.DrainCommand;
import io.weft.node.cli.services.ServiceCommand;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.logging.Level;
import java.util.logging.Logger;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IExecutionStrategy;

/** {@code weft}: the root of the command line. */
@Command(
    name = "weft",
    description = "An encrypted container network across hosts, with no external store to run.",
    synopsisSubcommandLabel = "COMMAND",
    footer = {
      "",
      "Launcher commands in a source checkout:",
      "  ./weft test        Build and run the quick test suite.",
      "  ./weft install     Install the build; ./weft uninstall removes it.",
      "  ./weft package     Build the tarball, .deb, .rpm and container image.",
      "  ./weft libraries   Install the Java libraries in the local Maven repository.",
      "Also available after installation:",
      "  weft prepare       Rebuild the startup cache after a JDK change.",
      "",
      "Example:",
      "  weft demo"
    })
public final class WeftMain extends CommandGroup {
  /** Set to 1 to print stack traces. */
  public static final String DEBUG_VARIABLE = "WEFT_DEBUG";

  /** Initialized on demand, because java.util.logging searches every jar for services. */
  private static final class TlsLog {
    /** A strong reference: a garbage-collected logger loses its level. */
    static final Logger PROVIDER = Logger.getLogger("org.bouncycastle");
  }

  public static void main(String[] args) {
    PrintWriter out = new PrintWriter(System.out, false, StandardCharsets.UTF_8);
    PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    if (RemoteListing.run(out, err, args)) {
      return;
    }
    prepareProcess();
    int code = run(out, err, args);
    out.flush();
    err.flush();
    System.exit(code);
  }

  /** Process-wide setup that precedes any command. */
  public static void prepareProcess() {
    // Jackson takes as long to initialize as picocli, so it does that on another CPU.
    Thread.ofPlatform().name("weft-preload").daemon().start(() -> Json.line(0));
    // No option has these types, and picocli would load their modules.
    System.setProperty("picocli.converters.excludes", "java.sql.*");

    // Channel IDs never leave the process. Netty would look for a MAC address in the namespace of
    // its first socket, and warn if there is none.
    System.setProperty("io.netty.machineId", "02:00:00:00:00:01");
    OldGeneration.tend();
  }

  /** Runs one command line in this process, and returns its exit code. */
  public static int run(PrintWriter out, PrintWriter err, String... args) {
    String first = GlobalFlags.firstCommand(args);
    if (!"1".equals(System.getenv(DEBUG_VARIABLE))) {
      // The provider logs a stack trace for each rejected certificate; Weft logs one line.
      TlsLog.PROVIDER.setLevel(Level.OFF);
    }
    // The later providers are not in the AOT caches, so they are loaded only if needed.
    List<CommandProvider> providers = new ArrayList<>();
    for (CommandProvider provider : ServiceLoader.load(CommandProvider.class)) {
      providers.add(provider);
      if (commands(providers).stream().anyMatch(command -> runsAlone(command, first))) {
        break;
      }
    }
    return run(commands(providers), out, err, args);
  }

  public static int run(List<Object> all, PrintWriter out, PrintWriter err, String... args) {
    return run(all, new CommandLine.RunLast(), out, err, args);
  }

  public static int run(
      List<Object> all,
      IExecutionStrategy strategy,
      PrintWriter out,
      PrintWriter err,
      String... args) {
    // Reading every command's annotations takes longer than most commands run.
    String first = GlobalFlags.firstCommand(args);
    List<Object> named = all.stream().filter(command -> runsAlone(command, first)).toList();
    CommandLine root = commandLine(named.isEmpty() ? all : named).setOut(out).setErr(err);
    return root.setExecutionStrategy(strategy)
        .execute(GlobalFlags.reorder(root.getCommandSpec(), args));
  }

  private static boolean runsAlone(Object command, String word) {
    Command declared = Objects.requireNonNull(command.getClass().getAnnotation(Command.class));
    return !(command instanceof HelpCommand || command instanceof CompletionCommand)
        && (declared.name().equals(word) || List.of(declared.aliases()).contains(word));
  }

  static List<Object> commands() {
    return commands(ServiceLoader.load(CommandProvider.class));
  }

  /** This module's commands and those of the providers. */
  public static List<Object> commands(Iterable<CommandProvider> providers) {
    List<Object> all = new ArrayList<>();
    providers.forEach(provider -> all.addAll(provider.setupCommands()));
    Collections.addAll(
        all,
        new TokenCommand(),
        new LeaveCommand(),
        new StatusCommand(),
        new MembersCommand(),
        new PeersCommand(),
        new RttCommand(),
        new VotersCommand(),
        new TunnelsCommand(),
        new NetworksCommand(),
        new EndpointsCommand(),
        new LeasesCommand(),
        new EventsCommand(),
        new VerifyCommand(),
        new ExplainCommand(),
        new PingCommand(),
        new TopCommand(),
        new LabelsCommand(),
        new EventCommand(),
        new QueryCommand(),
        new ApplyCommand(),
        new DiffCommand(),
        new DiscoveryCommand(),
        new DashboardCommand(),
        new NetworkCommand(),
        new ServiceCommand(),
        new DrainCommand.Begin(),
        new DrainCommand.End(),
        new PolicyCommand(),
        new IdentityCommand(),
        new FlowsCommand(),
        new IpamCommand(),
        new AttachCommand(),
        new DetachCommand(),
        new ExposeCommand(),
        new UnexposeCommand(),
        new RouteCommand(),
        new DnsCommand(),
        new KeysCommand(),
        new CaCommand());
    providers.forEach(provider -> all.addAll(provider.maintenanceCommands()));
    Collections.addAll(all, new HelpCommand(), new CompletionCommand(), new VersionCommand());
    providers.forEach(provider -> all.addAll(provider.commands()));
    return all;
  }

  public static CommandLine commandLine(List<Object> commands) {
    CommandLine root = new CommandLine(new WeftMain());
    commands.forEach(root::addSubcommand);
    root.getSubcommands().values().stream().distinct().forEach(ResourceVerbs::addTo);
    GlobalFlags.addTo(root);
    GroupedHelp.install(root);
    addHelp(root);
    return root.setCaseInsensitiveEnumValuesAllowed(true)
        .setExpandAtFiles(false)
        .setUsageHelpWidth(100)
        .setParameterExceptionHandler(ErrorLines::usage)
        .setExecutionExceptionHandler(ErrorLines::failure);
  }

  private static void addHelp(CommandLine command) {
    command
        .getCommandSpec()
        .mixinStandardHelpOptions(true)
        .versionProvider(() -> new String[] {VersionCommand.view().line()});
    command.getSubcommands().values().stream().distinct().forEach(WeftMain::addHelp);
  }
}
