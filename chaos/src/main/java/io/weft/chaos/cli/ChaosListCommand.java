package io.weft.chaos.cli;

import io.weft.chaos.nemesis.Nemeses;
import io.weft.chaos.workload.Workloads;
import io.weft.node.cli.common.OutputOption;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code weft chaos list}. */
@Command(
    name = "list",
    description = "List the workloads and faults.",
    footer = {"", "Example:", "  weft chaos list"})
final class ChaosListCommand implements Callable<Integer> {
  @Mixin private final OutputOption output = new OutputOption();

  /** A workload or fault in the listing. */
  record Entry(String name, String description, List<String> targets, List<String> needs) {
    String lines() {
      return line(name, description)
          + (targets.size() < 2 ? "" : line("", ":" + String.join(" :", targets)))
          + (needs.isEmpty() ? "" : line("", "needs " + String.join(", ", needs)));
    }

    private static String line(String head, String text) {
      return String.format(Locale.ROOT, "  %-10s %s%n", head, text);
    }
  }

  /** The command's output. */
  record Lists(List<Entry> workloads, List<Entry> nemeses) {}

  @Override
  public Integer call() {
    Lists lists =
        new Lists(
            Workloads.all().stream()
                .map(w -> new Entry(w.name(), w.description(), List.of(), List.of()))
                .toList(),
            Nemeses.all().stream()
                .map(n -> new Entry(n.name(), n.description(), n.targets(), n.prerequisites()))
                .toList());
    output.print(
        lists,
        () -> {
          StringBuilder text = new StringBuilder("workloads\n");
          lists.workloads().forEach(entry -> text.append(entry.lines()));
          text.append("nemeses\n");
          lists.nemeses().forEach(entry -> text.append(entry.lines()));
          return text.toString();
        });
    return Exit.HOLDS;
  }
}
