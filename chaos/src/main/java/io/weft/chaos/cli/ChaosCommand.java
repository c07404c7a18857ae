package io.weft.chaos.cli;

import io.weft.node.cli.CommandGroup;
import picocli.CommandLine.Command;

/** {@code weft chaos}. */
@Command(
    name = "chaos",
    description = {
      "Kill, freeze and cut off real agents while clients write, and judge what the clients are told.",
      "The agents are a lab's on this machine; nothing of it is left afterwards.",
      "With 'run --socket' they are those of a cluster in service, which is handled with care."
    },
    subcommands = {
      ChaosRunCommand.class,
      ChaosMatrixCommand.class,
      ChaosListCommand.class,
      ChaosReportCommand.class
    },
    footer = {"", "Example:", "  weft chaos run --workload names --nemesis kill --rounds 20"})
final class ChaosCommand extends CommandGroup {}
