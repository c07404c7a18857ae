package io.weft.node.cli.manifests;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.ApplyRequest;
import io.weft.node.api.view.ApplyView;
import io.weft.node.api.view.ManifestFile;
import io.weft.node.cli.common.EffectReport;
import io.weft.node.input.InputFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The flags of {@code weft apply} and {@code weft diff}. */
final class ManifestOptions {
  @Option(
      names = {"-f", "--filename"},
      paramLabel = "PATH",
      required = true,
      description =
          "A manifest, a directory tree of .yaml, .yml and .json files, or - for standard input; may be repeated.")
  private List<Path> paths = new ArrayList<>();

  @Option(
      names = "--prune",
      description =
          "Also remove what an earlier apply created or adopted and the files no longer declare.")
  private boolean prune;

  @Option(
      names = "--adopt",
      description =
          "Take over declared resources that were created in other ways, so that --prune covers them.")
  private boolean adopt;

  @Option(
      names = "--owner",
      paramLabel = "NAME",
      description =
          "Keeps separately applied files apart: each owner prunes only its own (default: ${DEFAULT-VALUE}).")
  private String owner = "default";

  ApplyView send(ApiClient client, boolean dryRun, Consumer<String> warn) {
    List<ManifestFile> files = new ArrayList<>();
    long bytes = 0;
    for (Path path : paths.stream().flatMap(path -> expand(path).stream()).distinct().toList()) {
      files.add(
          path.toString().equals("-")
              ? new ManifestFile(
                  InputFiles.STDIN, InputFiles.standardInput(InputFiles.MAX_MANIFESTS_KIB))
              : new ManifestFile(
                  path.toString(), InputFiles.read(path, InputFiles.MAX_MANIFESTS_KIB)));
      bytes = InputFiles.addManifestSize(bytes, files.getLast().text());
    }
    ApplyView view =
        client.call(
            "POST",
            "/v1/manifests",
            new ApplyRequest(files, owner, prune, dryRun, adopt ? true : null),
            ApplyView.class);
    if (view.effects() != null) {
      EffectReport.print(view.effects(), warn);
    }
    view.warnings().forEach(warn);
    return view;
  }

  private static List<Path> expand(Path path) {
    if (!Files.isDirectory(path)) {
      return List.of(path);
    }
    try (Stream<Path> tree = Files.walk(path, FileVisitOption.FOLLOW_LINKS)) {
      List<Path> files =
          tree.filter(file -> isManifest("/" + path.relativize(file)) && !Files.isDirectory(file))
              .sorted()
              .toList();
      if (files.isEmpty()) {
        throw new ApiException(ErrorKind.USAGE, path + " has no .yaml, .yml or .json file");
      }
      return files;
    } catch (IOException | UncheckedIOException e) {
      throw new ApiException(
          ErrorKind.USAGE, path + " cannot be read: check its permissions and symbolic links", e);
    }
  }

  private static boolean isManifest(String path) {
    return path.matches("(?is).*\\.(ya?ml|json)")
        && !path.contains("/.")
        && !path.endsWith(".schema.json");
  }
}
