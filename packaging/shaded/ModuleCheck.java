import io.weft.gossip.Member;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.embed.Membership;
import io.weft.security.secret.ClusterSecret;
import java.io.IOException;
import java.lang.module.ModuleDescriptor;
import java.net.InetAddress;
import java.util.List;
import tools.jackson.databind.ObjectMapper;

/** Checks the shaded jar on the module path, with Jackson. Run by {@code .ci/check-libraries}. */
final class ModuleCheck {
  private static final String SHADED = "io.weft.shaded.";

  private ModuleCheck() {}

  public static void main(String[] args) throws IOException {
    checkExports(Membership.class.getModule().getDescriptor());
    var anyPort = new PeerAddress(InetAddress.getLoopbackAddress(), 0);
    try (var web =
        Membership.builder("web", ClusterSecret.generate("check")).bind(anyPort).start()) {
      var mapper = new ObjectMapper();
      List<Member> members = web.members();
      String json = mapper.writeValueAsString(members);
      if (!List.of(mapper.readValue(json, Member[].class)).equals(members)) {
        throw new AssertionError(json + " does not read back as " + members);
      }
      System.out.println(json);
    }
  }

  private static void checkExports(ModuleDescriptor module) {
    if (module.isAutomatic()) {
      throw new AssertionError("the jar has no module descriptor");
    }
    var exported =
        module.exports().stream()
            .filter(export -> !export.isQualified())
            .map(ModuleDescriptor.Exports::source)
            .toList();
    for (String name : module.packages()) {
      boolean visible =
          name.startsWith(SHADED) ? name.endsWith(".protobuf") : !name.endsWith(".netty");
      if (visible != exported.contains(name)) {
        throw new AssertionError(
            "packaging/shaded/gossip/module-info.java must "
                + (visible ? "export " : "hide ")
                + name);
      }
    }
  }
}
