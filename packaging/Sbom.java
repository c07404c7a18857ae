import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Prints a package's CycloneDX SBOM. Maven's lists a module's dependencies; this one lists exactly
 * the jars that are shipped, with their hashes, and adds what Maven cannot see. Also writes the
 * NOTICE beside it.
 *
 * <p>Arguments: MAVEN_SBOM PACKAGE PREFIX [PURL...]
 */
final class Sbom {
  void main(String[] args) throws Exception {
    ObjectNode bom = (ObjectNode) new ObjectMapper().readTree(new File(args[0]));
    ObjectNode metadata = bom.withObject("/metadata");
    JsonNode module = metadata.get("component");
    Map<String, ObjectNode> byFile = new HashMap<>();
    for (JsonNode known : bom.withArray("/components").add(module)) {
      String file = known.get("name").asString() + "-" + known.get("version").asString() + ".jar";
      byFile.put(file, (ObjectNode) known);
    }

    Notices notices =
        new Notices(Path.of(System.getProperty("licenses")), System.getProperty("sysroot"));
    ArrayNode components = bom.putArray("components");
    try (Stream<Path> jars =
        Files.find(
            Path.of(args[2], "lib/weft"), 2, (file, _) -> file.toString().endsWith(".jar"))) {
      for (Path jar : jars.sorted().toList()) {
        ObjectNode component = byFile.get(jar.getFileName().toString());
        if (component == null) {
          throw new IOException("ERROR: no POM declares " + jar + ": remove target/dist and retry");
        }
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(jar));
        ObjectNode entry = component.putArray("hashes").addObject();
        entry.put("alg", "SHA-256").put("content", HexFormat.of().formatHex(hash));
        components.add(component);
        notices.addJar(component, jar);
      }
    }
    if (Files.isDirectory(Path.of(args[2], "lib/weft/jre"))) {
      Properties release = new Properties();
      release.load(new StringReader(Files.readString(Path.of(args[2], "lib/weft/jre/release"))));
      String purl = "pkg:generic/openjdk@" + release.getProperty("JAVA_VERSION").replace("\"", "");
      ObjectNode runtime = describe(components.addObject(), "platform", purl);
      notices.add(runtime);
      if (!Boolean.getBoolean("otherJdk")) {
        runtime.put("publisher", System.getProperty("java.vendor"));
      }
    }
    for (String purl : List.of(args).subList(3, args.length)) {
      notices.add(describe(components.addObject(), "library", purl));
    }
    Files.writeString(Path.of(args[2], "share/doc", args[1], "NOTICE"), notices.text());

    String self = "pkg:generic/" + args[1] + "@" + module.get("version").asString();
    describe(metadata.putObject("component"), "application", self);
    ArrayNode contents =
        bom.putArray("dependencies").addObject().put("ref", self).putArray("dependsOn");
    components.forEach(component -> contents.add(component.get("bom-ref")));
    byte[] identity = components.toString().getBytes(StandardCharsets.UTF_8);
    bom.put("serialNumber", "urn:uuid:" + UUID.nameUUIDFromBytes(identity));
    new ObjectMapper().writerWithDefaultPrettyPrinter().writeValue(System.out, bom);
  }

  ObjectNode describe(ObjectNode component, String type, String purl) {
    int at = purl.lastIndexOf('@');
    return component
        .put("type", type)
        .put("bom-ref", purl)
        .put("name", purl.substring(purl.lastIndexOf('/') + 1, at))
        .put("version", purl.substring(at + 1))
        .put("purl", purl.replace("+", "%2B"));
  }
}
