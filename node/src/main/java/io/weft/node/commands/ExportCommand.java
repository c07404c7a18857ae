package io.weft.node.commands;

import io.weft.node.api.Json;
import io.weft.node.api.view.ManifestFile;
import io.weft.node.backup.Backup;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputFormat;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.cli.common.SocketOption;
import io.weft.overlay.format.ManifestWriter;
import io.weft.overlay.manifest.Inventory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLMapper;

@Command(
    name = "export",
    description = "Print the cluster's resources as a manifest for 'weft apply'.",
    footer = {
      "",
      "Example:",
      "  weft export >weft.yaml",
      "  weft export --from weft-registry.backup"
    })
public final class ExportCommand implements Callable<Integer> {
  @Mixin private final SocketOption socket = new SocketOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Option(
      names = "--from",
      paramLabel = "BACKUP",
      description = "Export this backup instead. Needs no agent.")
  private @Nullable Path backup;

  @Override
  public Integer call() throws IOException {
    String yaml =
        backup != null
            ? ManifestWriter.file(Inventory.ofSaved(Backup.read(backup).state()).exported())
            : socket.client().get("/v1/manifests", ManifestFile.class).text();
    output.out().append(output.format() == OutputFormat.json ? json(yaml) : yaml).flush();
    return ExitCodes.DONE;
  }

  private static String json(String yaml) {
    LoadSettings limits = LoadSettings.builder().setCodePointLimit(Integer.MAX_VALUE).build();
    var mapper = new YAMLMapper(YAMLFactory.builder().loadSettings(limits).build());
    return Json.line(mapper.readTree(yaml)) + "\n";
  }
}
