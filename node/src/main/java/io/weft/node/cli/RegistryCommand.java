package io.weft.node.cli;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.BackupView;
import io.weft.node.api.view.RecoveryView;
import io.weft.node.backup.Backup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code weft registry backup|show|recover|restore|follow|watch}. */
@Command(
    name = "registry",
    description = "Watch the registry, back it up, and recover it when its voters are lost.",
    subcommands = {
      RegistryCommand.BackUp.class,
      RegistryCommand.Show.class,
      RegistryCommand.Recover.class,
      RegistryCommand.Restore.class,
      RegistryCommand.Follow.class,
      RegistryWatchCommand.class
    },
    footer = {"", "Example:", "  weft registry backup weft-registry.backup"})
final class RegistryCommand extends CommandGroup {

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
        "Write the registry to a new file, as a majority of its voters knows it now.",
        "Ask any host's agent. The file holds no key in clear; see docs/operations/backup.md."
      },
      footer = {"", "Example:", "  weft registry backup /var/backups/weft-registry"})
  static final class BackUp implements Callable<Integer> {
    @Mixin private final SocketOption socket = new SocketOption();
    @Mixin private final OutputOption output = new OutputOption();

    @Parameters(paramLabel = "FILE", description = "Where to; it must not exist yet.")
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
          file + " is there already, and no backup is overwritten: name another");
    }
  }

  @Command(
      name = "show",
      description = "Check a backup and say what is in it; no agent is asked.",
      footer = {"", "Example:", "  weft registry show weft-registry.backup"})
  static final class Show implements Callable<Integer> {
    @Mixin private final OutputOption output = new OutputOption();

    @Parameters(paramLabel = "FILE", description = "The backup.")
    private Path file = Path.of("");

    @Override
    public Integer call() throws IOException {
      BackupView view = view(file, Backup.read(file));
      output.print(view, () -> text(view));
      return ExitCodes.DONE;
    }
  }

  /** What the commands for a host whose agent is stopped have in common. */
  abstract static class Begin implements Callable<Integer> {
    @Mixin private final ConfigOption config = new ConfigOption();
    @Mixin private final OutputOption output = new OutputOption();

    @Option(names = "--yes", description = "Do it; without this it is only explained.")
    private boolean yes;

    abstract RecoveryView begin(Rescue rescue, ConfigOption settings, boolean doIt)
        throws Exception;

    /** What it means, a line each. */
    abstract List<String> warnings(RecoveryView view);

    /** What was done, and what comes next. */
    String done(RecoveryView view) {
      return "the registry of %s goes on from this host; start its agent, and the others follow%n"
          .formatted(view.cluster());
    }

    @Override
    public final Integer call() throws Exception {
      Rescue rescue =
          ServiceLoader.load(Rescue.class)
              .findFirst()
              .orElseThrow(() -> new IllegalStateException("the jar lacks its agent"));
      RecoveryView view = begin(rescue, config, yes);
      warnings(view).forEach(line -> output.err().println(Table.printable(line)));
      output.err().flush();
      if (!view.done()) {
        throw new ApiException(
            ErrorKind.USAGE, "nothing was done: say --yes if that is what you want");
      }
      output.print(
          view,
          () ->
              done(view)
                  + (view.backup() == null
                      ? ""
                      : "what it had before is in %s%n".formatted(view.backup())));
      return ExitCodes.DONE;
    }

    /** Of a host that becomes the only voter. */
    static List<String> ofNewEra(RecoveryView view, String loss) {
      List<String> lines = new ArrayList<>();
      lines.add(
          "WARNING: %s %s the only voter of the registry of cluster '%s',"
              .formatted(view.node(), view.done() ? "is now" : "would be", view.cluster()));
      lines.add(
          "  with what was in it at index %d, %s.".formatted(view.fromIndex(), view.fromTime()));
      if (view.fromTerm() > 0) {
        lines.add(
            "- Its log ends in term %d. Of several voters take the highest term, then index."
                .formatted(view.fromTerm()));
      }
      lines.add(loss);
      lines.add("- Join tokens are void; make new ones.");
      lines.add(
          "- For the time of the quarantine no host gets a block of addresses that it had not.");
      if (!view.holdsCaKey()) {
        lines.add(
            "- THE CA'S KEY IS NOT ON THIS HOST: no further host will be able to join, and no");
        lines.add(
            "  host follows by itself, but by 'weft registry follow' on each. Do this on one of");
        lines.add("  the former voters instead, if any has its disk:");
        lines.add("  " + String.join(", ", view.formerVoters()) + ".");
      }
      if (!view.formerVoters().isEmpty()) {
        lines.add(
            "- The former voters give up what they have as soon as they meet this host. Never start");
        lines.add(
            "  several of them where they cannot reach it: they would go on with the old registry: "
                + String.join(", ", view.formerVoters())
                + ".");
      }
      return lines;
    }
  }

  @Command(
      name = "recover",
      description = {
        "Go on with what this host knows of the registry when most of its voters are lost for good.",
        "Stop this host's agent first, and never do this while a majority of the voters may come",
        "back: wait for them instead. A backup is made before anything changes."
      },
      footer = {"", "Example:", "  weft registry recover --yes"})
  static final class Recover extends Begin {
    @Override
    RecoveryView begin(Rescue rescue, ConfigOption settings, boolean doIt) throws Exception {
      return rescue.recover(settings.file(), settings.overrides(), doIt);
    }

    @Override
    List<String> warnings(RecoveryView view) {
      return ofNewEra(
          view,
          "- What was written after that is LOST, though it was confirmed. After a crash that may be"
              + " this host's own last 2 s, too.");
    }
  }

  @Command(
      name = "restore",
      description = {
        "Go on with the registry of a backup, on all hosts of the cluster.",
        "Stop this host's agent first. What this host knew before is kept in a backup of its own."
      },
      footer = {"", "Example:", "  weft registry restore weft-registry.backup --yes"})
  static final class Restore extends Begin {
    @Parameters(paramLabel = "FILE", description = "The backup.")
    private Path file = Path.of("");

    @Override
    RecoveryView begin(Rescue rescue, ConfigOption settings, boolean doIt) throws Exception {
      return rescue.restore(settings.file(), settings.overrides(), file, doIt);
    }

    @Override
    List<String> warnings(RecoveryView view) {
      return ofNewEra(
          view,
          "- All that was changed since is LOST: networks made since are gone, and those removed"
              + " since are back.");
    }
  }

  @Command(
      name = "follow",
      description = {
        "Have this host follow a recovered registry that no holder of the CA's key can vouch for.",
        "Stop this host's agent first, and give a backup that was made on the host that was",
        "recovered, after that. Wherever a voter holds the key hosts follow by themselves."
      },
      footer = {"", "Example:", "  weft registry follow weft-registry.backup --yes"})
  static final class Follow extends Begin {
    @Parameters(paramLabel = "FILE", description = "The backup.")
    private Path file = Path.of("");

    @Override
    RecoveryView begin(Rescue rescue, ConfigOption settings, boolean doIt) throws Exception {
      return rescue.follow(settings.file(), settings.overrides(), file, doIt);
    }

    @Override
    List<String> warnings(RecoveryView view) {
      return List.of(
          "WARNING: %s %s what it knows of the registry of cluster '%s' for that file's word,"
              .formatted(view.node(), view.done() ? "gave" : "would give", view.cluster()),
          "  of index %d, %s. Do so only with a file that you made yourself."
              .formatted(view.fromIndex(), view.fromTime()));
    }

    @Override
    String done(RecoveryView view) {
      return "start this host's agent: it follows the registry of that backup%n".formatted();
    }
  }
}
