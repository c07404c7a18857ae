package io.weft.node.cli.manifests;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import io.weft.node.api.Json;
import io.weft.node.api.view.ManifestFile;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputFormat;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.cli.common.SocketOption;
import java.io.IOException;
import java.util.concurrent.Callable;
import org.yaml.snakeyaml.LoaderOptions;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "export",
    description = "Print the cluster's resources as a manifest for 'weft apply'.",
    footer = {"", "Example:", "  weft export >weft.yaml"})
public final class ExportCommand implements Callable<Integer> {
  @Mixin private final SocketOption socket = new SocketOption();
  @Mixin private final OutputOption output = new OutputOption();

  @Override
  public Integer call() throws IOException {
    String yaml = socket.client().get("/v1/manifests", ManifestFile.class).text();
    output.out().append(output.format() == OutputFormat.json ? json(yaml) : yaml).flush();
    return ExitCodes.DONE;
  }

  private static String json(String yaml) throws IOException {
    LoaderOptions limits = new LoaderOptions();
    limits.setCodePointLimit(Integer.MAX_VALUE);
    return Json.line(
            new ObjectMapper(YAMLFactory.builder().loaderOptions(limits).build()).readTree(yaml))
        + "\n";
  }
}
