package io.weft.node.commands;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.BackupView;
import io.weft.node.api.view.RecoveryView;
import io.weft.node.backup.Backup;
import io.weft.node.bootstrap.RegistryRecovery;
import io.weft.node.cli.common.CommandGroup;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.cli.common.SocketOption;
import io.weft.node.cli.manifests.DiffCommand;
import io.weft.node.cli.registry.RegistryWatchCommand;
import io.weft.node.table.Table;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
    name = "registry",
    description = "Watch, back up and recover the registry.",
    subcommands = {
      RegistryCommand.BackUp.class,
      RegistryCommand.Show.class,
      RegistryCommand.Recover.class,
      RegistryCommand.Restore.class,
      RegistryCommand.Follow.class,
      RegistryWatchCommand.class
    },
    footer = {"", "Example:", "  weft registry backup weft-registry.backup"})
public final class RegistryCommand extends CommandGroup {

  private static BackupView view(Path file, Backup backup) {
    var state = backup.state();
    var head = backup.head();
    List<String> voters =
        state.hosts().stream()
            .filter(host -> state.wrappedCaKey(host.id()).isPresent())
            .map(host -> host.name())
            .sorted()
            .toList();
    return new BackupView(
        file.toString(),
        head.cluster(),
        head.caFingerprint(),
        head.index(),
        head.time(),
        head.node(),
        state.networks().size(),
        state.hosts().size(),
        state.leases().size(),
        voters);
  }

  private static String text(BackupView view) {
    return new Table("FILE", view.file())
        .row("cluster", view.cluster())
        .row("ca", view.caFingerprint())
        .row("index", view.index())
        .row("time", view.time())
        .row("from", view.node())
        .row("networks", view.networks())
        .row("hosts", view.hosts())
        .row("leases", view.leases())
        .row("ca key for", String.join(", ", view.voters()))
        .format();
  }

  @Command(
      name = "backup",
      description = {
        "Write a consistent backup of the registry to a new file. Requires a quorum.",
        "Run this on any host. The file contains no plaintext keys; see"
            + " 'weft help operations/backup'."
      },
      footer = {"", "Example:", "  weft registry backup /var/backups/weft-registry"})
  static final class BackUp implements Callable<Integer> {
    @Mixin private final SocketOption socket = new SocketOption();
    @Mixin private final OutputOption output = new OutputOption();

    @Parameters(paramLabel = "FILE", description = "Output file; must not exist.")
    private Path file = Path.of("");

    @Override
    public Integer call() throws IOException {
      if (Files.exists(file)) {
        throw exists(file);
      }
      Backup backup = Backup.of(socket.client().registryCopy());
      try {
        backup.write(file);
      } catch (java.nio.file.FileAlreadyExistsException e) {
        throw exists(file);
      }
      BackupView view = view(file, backup);
      output.print(view, () -> text(view));
      return ExitCodes.DONE;
    }

    private static ApiException exists(Path file) {
      return new ApiException(
          ErrorKind.REFUSED,
          file + " already exists and will not be overwritten: choose another file name");
    }
  }

  @Command(
      name = "show",
      description = "Verify a backup and summarize its contents. Needs no agent.",
      footer = {"", "Example:", "  weft registry show weft-registry.backup"})
  static final class Show implements Callable<Integer> {
    @Mixin private final OutputOption output = new OutputOption();

    @Parameters(paramLabel = "FILE", description = "Backup file.")
    private Path file = Path.of("");

    @Override
    public Integer call() throws IOException {
      BackupView view = view(file, Backup.read(file));
      output.print(view, () -> text(view));
      return ExitCodes.DONE;
    }
  }

  /** The base of the commands that replace the registry. */
  abstract static class Replacement implements Callable<Integer> {
    @Mixin private final ConfigOption config = new ConfigOption();
    @Mixin private final OutputOption output = new OutputOption();

    @Option(
        names = "--yes",
        description = "Apply the change. Without this flag, only show what would happen.")
    private boolean yes;

    abstract RecoveryView begin(RegistryRecovery offline, ConfigOption settings, boolean apply)
        throws Exception;

    /** The consequences, one per line. */
    abstract List<String> warnings(RecoveryView view);

    /** The result and the operator's next step. */
    String done(RecoveryView view) {
      return ("the registry of %s now continues from this host; start its agent and the other hosts"
              + " will follow%n")
          .formatted(view.cluster());
    }

    @Override
    public final Integer call() throws Exception {
      RecoveryView view = begin(new RegistryRecovery(), config, yes);
      if (view.restore() != null && output.isForPeople()) {
        output.out().append(DiffCommand.format(view.restore().changes())).flush();
      } else if (view.restore() != null && !view.done()) {
        output.print(view, () -> "");
      }
      warnings(view).forEach(line -> output.err().println(Table.printable(line)));
      output.err().flush();
      if (!view.done()) {
        throw new ApiException(ErrorKind.USAGE, "nothing was changed: pass --yes to proceed");
      }
      output.print(
          view,
          () ->
              done(view)
                  + (view.backup() == null
                      ? ""
                      : "the previous state is saved in %s%n".formatted(view.backup())));
      return ExitCodes.DONE;
    }

    /** The warnings for a host that becomes the only voter. */
    static List<String> soleVoterWarnings(RecoveryView view, boolean newCa, List<String> losses) {
      List<String> lines = new ArrayList<>();
      lines.add(
          "WARNING: %s %s the only voter of the registry of cluster '%s',"
              .formatted(view.node(), view.done() ? "is now" : "would be", view.cluster()));
      lines.add(
          "  with its %s as of index %d, %s."
              .formatted(
                  view.restore() == null ? "contents" : "configuration from the backup",
                  view.fromIndex(),
                  view.fromTime()));
      if (view.fromTerm() > 0) {
        lines.add(
            ("- Its log ends in term %d. If several voters survive, use the one with the highest"
                    + " term, then index.")
                .formatted(view.fromTerm()));
      }
      lines.addAll(losses);
      if (view.restore() == null || !view.restore().lossless()) {
        lines.add("- Join tokens become invalid; create new ones.");
        lines.add(
            "- Start all surviving agents first: an address that moved since is detached if its former holder is down.");
        lines.add(
            "- Until the quarantine ends, no host can lease a new address block, except in a network that a backup adds.");
      }
      List<String> pinned = Objects.requireNonNullElse(view.pinnedVoters(), List.of());
      if (!pinned.isEmpty() && !pinned.equals(List.of(view.node()))) {
        lines.add(
            "- The voters stay pinned, but to this host alone instead of %s; pin more with 'weft voters set'."
                .formatted(String.join(", ", pinned)));
      }
      if (newCa) {
        lines.add("- A NEW CA replaces the lost one. Every other host is");
        lines.add(
            "  cut off until you stop its agent and run 'weft join --renew' there with a new token.");
        lines.add("  Kubernetes nodes renew by themselves.");
      } else if (!view.holdsCaKey()) {
        lines.add(
            "- THE CA KEY IS NOT ON THIS HOST: no new host will be able to join, and you must");
        lines.add(
            "  run 'weft registry follow' on every other host. If a former voter or the recovery host still");
        lines.add(
            "  has its disk, run this command there instead. If not, use 'weft registry recover --new-ca'.");
      }
      if (!newCa && !view.formerVoters().isEmpty()) {
        lines.add(
            "- Former voters discard their registry when they contact this host. Never start several");
        lines.add(
            "  of them where they cannot reach it, or they will keep running the old registry: "
                + String.join(", ", view.formerVoters())
                + ".");
      }
      return lines;
    }
  }

  @Command(
      name = "recover",
      description = {
        "Recover the registry from this host's replica after a permanent loss of quorum.",
        "The agent may be running or stopped. Never run this if a quorum of the voters may still return;",
        "wait for them instead. A backup is taken before anything changes."
      },
      footer = {"", "Example:", "  weft registry recover --yes"})
  static final class Recover extends Replacement {
    @Mixin private final SocketOption socket = new SocketOption();
    @Spec private @Nullable CommandSpec spec;

    @Option(
        names = "--new-ca",
        description =
            "Create a new CA because every copy of its key is lost. All other hosts then need 'weft join --renew'.")
    private boolean newCa;

    private boolean online;

    @Override
    RecoveryView begin(RegistryRecovery offline, ConfigOption settings, boolean apply)
        throws Exception {
      Optional<RecoveryClient> agent =
          Objects.requireNonNull(spec).commandLine().getParseResult().hasMatchedOption("--socket")
              ? Optional.of(new RecoveryClient(socket.client()))
              : RecoveryClient.find(settings, socket);
      online = agent.isPresent();
      if (agent.isPresent()) {
        return agent.get().recover(apply, newCa);
      }
      return newCa
          ? offline.recoverWithNewCa(settings.file(), settings.overrides(), apply)
          : offline.recover(settings.file(), settings.overrides(), apply);
    }

    @Override
    String done(RecoveryView view) {
      return online || newCa
          ? "the registry of %s now continues from this host; %srevoke the lost hosts with 'weft node revoke'%n"
              .formatted(view.cluster(), online ? "" : "start its agent and ")
          : super.done(view);
    }

    @Override
    List<String> warnings(RecoveryView view) {
      return soleVoterWarnings(
          view,
          newCa,
          List.of(
              "- Later writes are LOST, even if acknowledged. After a crash, that may include this host's last 2 s."));
    }
  }

  @Command(
      name = "restore",
      description = {
        "Restore the networks, services, policies, routes, DNS records and identities of a backup.",
        "The backup may be of any cluster or release. This cluster keeps its hosts, keys and revocations.",
        "Stop this host's agent first. Its current state is saved to a separate backup."
      },
      footer = {"", "Example:", "  weft registry restore weft-registry.backup --yes"})
  static final class Restore extends Replacement {
    @Parameters(paramLabel = "FILE", description = "Backup file.")
    private Path file = Path.of("");

    @Override
    RecoveryView begin(RegistryRecovery offline, ConfigOption settings, boolean apply)
        throws Exception {
      return offline.restore(settings.file(), settings.overrides(), file, apply);
    }

    @Override
    List<String> warnings(RecoveryView view) {
      RecoveryView.Restore restore = Objects.requireNonNull(view.restore());
      List<String> lines = new ArrayList<>();
      restore.notes().forEach(note -> lines.add("- Note: " + note + "."));
      restore.opens().forEach(opening -> lines.add("- OPENS: " + opening + "."));
      if (restore.opens().isEmpty()) {
        lines.add("- Nothing opens.");
      }
      return soleVoterWarnings(view, false, lines);
    }
  }

  @Command(
      name = "follow",
      description = {
        "Make this host follow a registry that was recovered without the CA key.",
        "Stop this host's agent first, and pass a backup taken on the recovered host after"
            + " recovery.",
        "If a voter has the CA key, hosts follow automatically and this is not needed."
      },
      footer = {"", "Example:", "  weft registry follow weft-registry.backup --yes"})
  static final class Follow extends Replacement {
    @Parameters(paramLabel = "FILE", description = "Backup file.")
    private Path file = Path.of("");

    @Override
    RecoveryView begin(RegistryRecovery offline, ConfigOption settings, boolean apply)
        throws Exception {
      return offline.follow(settings.file(), settings.overrides(), file, apply);
    }

    @Override
    List<String> warnings(RecoveryView view) {
      return List.of(
          ("WARNING: %s %s up its replica of the registry of cluster '%s' for the contents of this"
                  + " file,")
              .formatted(view.node(), view.done() ? "gave" : "would give", view.cluster()),
          "  as of index %d, %s. Only use a backup that you created yourself."
              .formatted(view.fromIndex(), view.fromTime()));
    }

    @Override
    String done(RecoveryView view) {
      return "start this host's agent to follow the registry in that backup%n".formatted();
    }
  }
}
