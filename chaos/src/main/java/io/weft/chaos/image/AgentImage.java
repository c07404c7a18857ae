package io.weft.chaos.image;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerClientException;
import com.github.dockerjava.api.exception.NotFoundException;
import io.weft.linux.process.Subprocess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Gets Weft's image into a container engine. */
public final class AgentImage {
  private static final String IMAGE_VARIABLE = "WEFT_CHAOS_IMAGE";
  private static final String BASE_VARIABLE = "WEFT_CHAOS_BASE";

  /** Enough to build or pull an image over a slow link. */
  private static final Duration TIMEOUT = Duration.ofHours(1);

  private final DockerClient docker;
  private final Path scratch;

  /** The caller removes {@code scratch}. */
  public AgentImage(DockerClient docker, Path scratch) {
    this.docker = docker;
    this.scratch = scratch;
  }

  /** Returns the image that {@value #IMAGE_VARIABLE} names, or else builds this checkout's. */
  public String ensure() {
    String image = System.getenv().getOrDefault(IMAGE_VARIABLE, "");
    if (image.isBlank()) {
      image = build(System.getenv().getOrDefault(BASE_VARIABLE, ""));
    } else {
      pullIfMissing(image, IMAGE_VARIABLE);
    }
    return withClassArchive(image);
  }

  /**
   * Adds the JVM's class archive to an image; otherwise every host would create its own. The engine
   * caches the result.
   */
  private String withClassArchive(String image) {
    try {
      Path context = Files.createTempDirectory(scratch, "image");
      Files.writeString(context.resolve("Dockerfile"), "FROM " + image + "\nRUN weft prepare\n");
      String id =
          docker
              .buildImageCmd(context.toFile())
              .withNetworkMode("none")
              .withForcerm(true)
              .start()
              .awaitImageId();
      docker.tagImageCmd(id, "weft-chaos", id).exec();
      return "weft-chaos:" + id;
    } catch (IOException | DockerClientException e) {
      throw new ImageException(
          "Weft does not start in the image " + image + ": " + e.getMessage(), e);
    }
  }

  /** Builds and loads the image, on the default base if {@code base} is blank. */
  public String build(String base) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Checkout.ofThisProgram().launcher().toString(),
                "package",
                "image",
                "--out",
                scratch.toString()));
    if (!base.isBlank()) {
      pullIfMissing(base, BASE_VARIABLE);
      command.add("--base=" + base);
    }
    Path archive =
        run(command, "cannot build the image").stream()
            .filter(line -> line.endsWith(".oci.tar"))
            .map(Path::of)
            .findFirst()
            .orElseThrow();
    try (InputStream in = Files.newInputStream(archive)) {
      docker.loadImageCmd(in).exec();
      Files.delete(archive);
    } catch (IOException e) {
      throw new ImageException("cannot load " + archive + ": " + e.getMessage(), e);
    }
    return archive.getFileName().toString().replaceFirst("weft-(.*)-linux-.*", "weft:$1");
  }

  private void pullIfMissing(String image, String variable) {
    try {
      docker.inspectImageCmd(image).exec();
    } catch (NotFoundException _) {
      run(
          List.of("docker", "pull", "--", image),
          "the image %s is not available; unset %s to build one locally"
              .formatted(image, variable));
    }
  }

  private static List<String> run(List<String> command, String failure) {
    try {
      Subprocess result = Subprocess.run(command, TIMEOUT);
      List<String> lines = result.output().lines().toList();
      if (result.exitCode() != 0) {
        throw new ImageException(failure + (lines.isEmpty() ? "" : ": " + lines.getLast()));
      }
      return lines;
    } catch (IOException e) {
      throw new ImageException(failure + ": " + e.getMessage(), e);
    }
  }
}
