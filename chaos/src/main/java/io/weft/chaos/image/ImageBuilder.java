package io.weft.chaos.image;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.DockerClientException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.commons.io.FileUtils;
import org.testcontainers.utility.DockerImageName;

/**
 * Makes the agents' image in an engine: on a base that is named, or on one that is made here and
 * needs no registry. Tags are hashes of the content, so that what is there already is taken.
 */
public final class ImageBuilder {
  /** The image's name; its tag is the content's hash. */
  public static final String REPOSITORY = "weft-chaos";

  /** The variable of the environment that names a base, such as {@code eclipse-temurin:25-jre}. */
  public static final String BASE_VARIABLE = "WEFT_CHAOS_BASE";

  private static final int TAG_CHARACTERS = 16;

  private final DockerClient docker;
  private final Path room;

  /**
   * A builder for this engine.
   *
   * @param room a directory for what is being made, which its owner removes if this is killed
   */
  public ImageBuilder(DockerClient docker, Path room) {
    this.docker = docker;
    this.room = room;
  }

  /**
   * Makes sure that the image is in the engine, on the base that {@value #BASE_VARIABLE} names, or
   * else on the own.
   *
   * @return the image's name with its tag
   * @throws ImageException when it cannot be made
   */
  public String ensure(ImageContent content) {
    return ensure(
        content,
        Optional.ofNullable(System.getenv(BASE_VARIABLE))
            .filter(name -> !name.isBlank())
            .orElseGet(() -> ownBase(content)));
  }

  /**
   * The same on this base, which is pulled if the engine does not have it.
   *
   * @param base an image with a shell, the GNU C library and Java 25 on its path
   */
  public String ensure(ImageContent content, String base) {
    String baseId = id(base).orElseGet(() -> pull(base));
    return made(
        tag(REPOSITORY, new ContentHash().text(baseId).text(content.appHash()).hex()),
        (tag, scratch) -> {
          Path context = scratch.resolve("context.tar");
          AppLayer.write(baseId, content, context);
          try (InputStream in = Files.newInputStream(context)) {
            docker
                .buildImageCmd(in)
                .withTags(Set.of(tag))
                .withNetworkMode("none")
                .withForcerm(true)
                .start()
                .awaitImageId();
          } catch (DockerClientException e) {
            throw new ImageException(
                "Weft does not start on the image %s, which needs a shell and Java 25: %s"
                    .formatted(base, e.getMessage()),
                e);
          }
        });
  }

  private String ownBase(ImageContent content) {
    return made(
        tag(REPOSITORY + "-base", content.baseHash()),
        (tag, scratch) -> {
          Path layer = scratch.resolve("base.tar");
          BaseLayer.write(content, scratch, layer);
          Path archive = scratch.resolve("image.tar");
          ImageArchive.write(tag, List.of(layer), archive);
          try (InputStream in = Files.newInputStream(archive)) {
            docker.loadImageCmd(in).exec();
          }
        });
  }

  private String pull(String base) {
    try {
      // Without a tag an engine would pull all that the repository has.
      DockerImageName name = DockerImageName.parse(base);
      name.assertValid();
      docker
          .pullImageCmd(name.getUnversionedPart())
          .withTag(name.getVersionPart())
          .start()
          .awaitCompletion();
    } catch (DockerException | DockerClientException | IllegalArgumentException e) {
      throw new ImageException(
          "the base image %s is not available; unset %s to build one locally: %s"
              .formatted(base, BASE_VARIABLE, e.getMessage()),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ImageException("interrupted while pulling " + base, e);
    }
    return id(base).orElseThrow(() -> new ImageException("the engine rejected " + base));
  }

  private interface Making {
    void make(String tag, Path scratch) throws IOException;
  }

  private String made(String tag, Making making) {
    if (id(tag).isPresent()) {
      return tag;
    }
    try {
      Path scratch = Files.createTempDirectory(room, "image-");
      try {
        making.make(tag, scratch);
      } finally {
        FileUtils.deleteDirectory(scratch.toFile());
      }
    } catch (IOException e) {
      throw new ImageException("cannot build the image " + tag + ": " + e.getMessage(), e);
    }
    if (id(tag).isEmpty()) {
      throw new ImageException("the engine rejected the image " + tag);
    }
    return tag;
  }

  private static String tag(String repository, String hash) {
    return repository + ":" + hash.substring(0, TAG_CHARACTERS);
  }

  private Optional<String> id(String image) {
    try {
      return Optional.ofNullable(docker.inspectImageCmd(image).exec().getId());
    } catch (NotFoundException e) {
      return Optional.empty();
    }
  }
}
