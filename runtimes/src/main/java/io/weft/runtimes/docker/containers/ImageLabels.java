package io.weft.runtimes.docker.containers;

import io.weft.node.api.ApiException;
import io.weft.overlay.records.WeftLabels;
import io.weft.runtimes.docker.engine.ComposeLabels;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * The labels of the engine's images. They are stored on disk, because a container may outlive its
 * image, and would then lose all that its own labels grant. Thread-safe.
 */
public final class ImageLabels {
  private static final Logger LOG = LoggerFactory.getLogger(ImageLabels.class);
  private static final int IMAGE_MILLIS = 3_000;
  private static final int MAX_IMAGES = 4_096;

  private final Engine engine;
  private final Path directory;

  public ImageLabels(Engine engine, Path directory) {
    this.engine = engine;
    this.directory = directory;
  }

  /** A container's labels, with those that may come from its image marked as such. */
  SortedMap<String, String> mark(JsonNode listed, String imageId) throws IOException {
    SortedMap<String, String> merged = Container.labels(listed);
    Map<String, String> image = merged.isEmpty() ? merged : of(imageId);
    // No image can contain its own ID, so Compose has set this label, and its others.
    if (image == null && imageId.equals(merged.get(ComposeLabels.PREFIX + "image"))) {
      image = new TreeMap<>(merged);
      image.keySet().removeIf(key -> key.startsWith(ComposeLabels.PREFIX));
    }
    return WeftLabels.markInherited(merged, image);
  }

  private @Nullable Map<String, String> of(String id) throws IOException {
    Path file = directory.resolve(URLEncoder.encode(id, StandardCharsets.UTF_8) + ".json");
    try {
      JsonNode stored = Engine.parse(Files.readAllBytes(file));
      if (stored.isObject()) {
        return Container.labels(stored);
      }
    } catch (IOException _) {
      // The engine still has most images.
    }
    JsonNode image;
    try {
      image = engine.image(id, IMAGE_MILLIS);
    } catch (ApiException _) {
      return null;
    }
    if (image.isMissingNode()) {
      return null;
    }
    Map<String, String> labels = Container.labels(image.at("/Config/Labels"));
    store(file, labels);
    return labels;
  }

  private synchronized void store(Path file, Map<String, String> labels) {
    try {
      SecretFiles.write(
          Files.createDirectories(directory).resolve(file.getFileName()),
          Engine.JSON.writeValueAsBytes(labels));
      try (Stream<Path> files = Files.list(directory)) {
        for (Path old :
            files
                .sorted(Comparator.comparingLong(path -> -path.toFile().lastModified()))
                .skip(MAX_IMAGES)
                .toList()) {
          Files.deleteIfExists(old);
        }
      }
    } catch (IOException e) {
      LOG.warn("event=image-labels-unsaved cause=\"{}\"", e.getMessage());
    }
  }
}
