package io.weft.node.cli.common;

import io.weft.node.api.Json;
import io.weft.overlay.input.InputText;
import io.weft.overlay.input.Nearest;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLMapper;
import tools.jackson.dataformat.yaml.YAMLWriteFeature;

/** The {@code -o} flag, and printing in the format that it selects. */
public final class OutputOption {
  @Option(
      names = {"-o", "--output"},
      paramLabel = "FORMAT",
      description = "Output format: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
  private OutputFormat format = OutputFormat.table;

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec spec;

  public OutputFormat format() {
    return format;
  }

  /** Whether the output is human-readable. */
  public boolean isForPeople() {
    return format == OutputFormat.table;
  }

  public PrintWriter out() {
    if (spec == null) {
      throw new IllegalStateException("used outside a command");
    }
    return spec.commandLine().getOut();
  }

  public PrintWriter err() {
    if (spec == null) {
      throw new IllegalStateException("used outside a command");
    }
    return spec.commandLine().getErr();
  }

  /** Prints a warning on standard error. */
  public void note(String text) {
    err().println("weft: " + InputText.excerpt(text));
  }

  /** Prints a response; {@code text} supplies its human-readable form. */
  public void print(Object answer, Supplier<String> text) {
    PrintWriter out = out();
    switch (format) {
      case table -> out.print(text.get());
      case json -> out.println(Json.line(answer));
      case yaml -> out.print(yaml(answer));
    }
    out.flush();
  }

  /** For a network name that need not exist: warns if it looks like a typo of a known one. */
  public void noteIfMistyped(String network, List<String> known) {
    if (!known.contains(network)) {
      Nearest.of(network, known)
          .ifPresent(near -> note("network '%s': did you mean '%s'?".formatted(network, near)));
    }
  }

  public static String yaml(Object answer) {
    YAMLFactory factory =
        YAMLFactory.builder()
            .disable(YAMLWriteFeature.WRITE_DOC_START_MARKER)
            .enable(YAMLWriteFeature.MINIMIZE_QUOTES)
            .stringQuotingChecker(new YamlQuoting())
            .build();
    try {
      return YAMLMapper.builder(factory)
          .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
          .disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING)
          .build()
          .writeValueAsString(answer);
    } catch (JacksonException e) {
      throw new IllegalStateException("cannot serialize as YAML", e);
    }
  }

  /** Prints one item of a stream: a line of text or JSON, or a YAML document. */
  public void printItem(Object item, String line) {
    switch (format()) {
      case table -> out().println(line);
      case json -> out().println(Json.line(item));
      case yaml -> out().print("---\n" + yaml(item));
    }
    out().flush();
  }
}
