package io.weft.chaos.cli;

import io.weft.node.cli.common.CommandGroup;
import picocli.CommandLine.Command;

/** {@code weft chaos}. */
@Command(
    name = "chaos",
    description = {
      "Inject faults into real agents under client load and check the results.",
      "By default the agents run in a temporary lab on this machine.",
      "With 'run --socket', a restricted set of tests runs against a live cluster."
    },
    subcommands = {
      ChaosRunCommand.class,
      ChaosMatrixCommand.class,
      ChaosListCommand.class,
      ChaosReportCommand.class
    },
    footer = {"", "Example:", "  weft chaos run --workload names --nemesis kill --rounds 20"})
final class ChaosCommand extends CommandGroup {}
