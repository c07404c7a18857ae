package io.weft.overlay.labels;

import io.weft.overlay.service.ServiceOptions;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The Traefik options that labels can set. Traefik rejects a whole configuration for one unknown
 * key or mistyped value, so nothing else is passed on.
 */
public final class TraefikOptions {
  /** Traefik reads the JSON as YAML, which has no control characters or surrogate escapes. */
  private static final String PRINTABLE = "[ -~\\u00a0-\\ud7ff]*";

  /** What Traefik can decode for an option. */
  public enum Type {
    TEXT(PRINTABLE, "printable text"),
    LIST(PRINTABLE, "a list with commas"),
    NUMBER("[0-9]{1,18}", "a whole number"),
    DURATION("[0-9]{1,6}|([0-9]{1,5}(\\.[0-9]{1,3})?(ms|s|m|h)){1,4}", "a duration such as 10s"),
    FLAG("(?i)true|false", "true or false"),
    /** Turns on a section with its defaults. */
    SECTION("(?i)true|false|", "true or false");

    private final String pattern;
    private final String expected;

    Type(String pattern, String expected) {
      this.pattern = pattern;
      this.expected = expected;
    }

    Object parse(String label, String text) {
      if (!text.matches(pattern)) {
        throw new IllegalArgumentException(label + " must be " + expected);
      }
      return switch (this) {
        case TEXT, DURATION -> text;
        case LIST -> ServiceOptions.items(text);
        case NUMBER -> Long.valueOf(text);
        case FLAG, SECTION -> !text.equalsIgnoreCase("false");
      };
    }
  }

  /** A prefix, then its options. {@code *} stands for a name and {@code []} for an index. */
  private static final String TABLE =
      """
      http.routers.* rule service entrypoints:LIST middlewares:LIST priority:NUMBER tls:SECTION
      http.routers.*.tls certresolver options domains[].main domains[].sans:LIST
      http.services.*.loadbalancer passhostheader:FLAG serverstransport sticky.cookie:SECTION
      http.services.*.loadbalancer responseforwarding.flushinterval:DURATION
      http.services.*.loadbalancer.server port:NUMBER scheme url weight:NUMBER
      http.services.*.loadbalancer.sticky.cookie name samesite secure:FLAG httponly:FLAG maxage:NUMBER
      http.services.*.loadbalancer.healthcheck path method scheme hostname headers.* port:NUMBER
      http.services.*.loadbalancer.healthcheck status:NUMBER interval:DURATION timeout:DURATION
      http.middlewares.* addprefix.prefix replacepath.path chain.middlewares:LIST compress:SECTION
      http.middlewares.* stripprefix.prefixes:LIST stripprefixregex.regex:LIST
      http.middlewares.* circuitbreaker.expression inflightreq.amount:NUMBER
      http.middlewares.*.basicauth users:LIST usersfile realm headerfield removeheader:FLAG
      http.middlewares.*.digestauth users:LIST usersfile realm headerfield removeheader:FLAG
      http.middlewares.*.buffering maxrequestbodybytes:NUMBER maxresponsebodybytes:NUMBER
      http.middlewares.*.errors status:LIST service query
      http.middlewares.*.forwardauth address trustforwardheader:FLAG
      http.middlewares.*.forwardauth authrequestheaders:LIST authresponseheaders:LIST
      http.middlewares.*.headers customrequestheaders.* customresponseheaders.* referrerpolicy
      http.middlewares.*.headers contentsecuritypolicy permissionspolicy customframeoptionsvalue
      http.middlewares.*.headers framedeny:FLAG contenttypenosniff:FLAG browserxssfilter:FLAG
      http.middlewares.*.headers stsseconds:NUMBER stsincludesubdomains:FLAG stspreload:FLAG
      http.middlewares.*.headers forcestsheader:FLAG addvaryheader:FLAG accesscontrolmaxage:NUMBER
      http.middlewares.*.headers accesscontrolallowcredentials:FLAG accesscontrolallowheaders:LIST
      http.middlewares.*.headers accesscontrolallowmethods:LIST accesscontrolalloworiginlist:LIST
      http.middlewares.*.ipallowlist sourcerange:LIST ipstrategy.depth:NUMBER
      http.middlewares.*.ratelimit average:NUMBER burst:NUMBER period:DURATION
      http.middlewares.*.redirectregex regex replacement permanent:FLAG
      http.middlewares.*.redirectscheme scheme port permanent:FLAG
      http.middlewares.*.replacepathregex regex replacement
      http.middlewares.*.retry attempts:NUMBER initialinterval:DURATION
      tcp.routers.* rule service entrypoints:LIST middlewares:LIST priority:NUMBER tls:SECTION
      tcp.routers.*.tls passthrough:FLAG certresolver options domains[].main domains[].sans:LIST
      tcp.services.*.loadbalancer server.port:NUMBER serverstransport
      tcp.middlewares.* ipallowlist.sourcerange:LIST inflightconn.amount:NUMBER
      udp.routers.* service entrypoints:LIST
      udp.services.*.loadbalancer server.port:NUMBER
      """;

  /** By lowercase key, without {@code traefik.}. */
  public static final Map<String, Type> ALL = table();

  private TraefikOptions() {}

  private static Map<String, Type> table() {
    Map<String, Type> options = new TreeMap<>();
    for (String line : TABLE.lines().toList()) {
      List<String> words = List.of(line.split(" ", -1));
      for (String word : words.subList(1, words.size())) {
        String[] parts = word.split(":", -1);
        options.put(
            words.getFirst() + "." + parts[0],
            parts.length == 1 ? Type.TEXT : Type.valueOf(parts[1]));
      }
    }
    return Collections.unmodifiableMap(options);
  }

  /** The type of an option below a kind such as {@code http.routers}. */
  static Optional<Type> find(String kind, String option) {
    String key = kind + ".*." + option.replaceAll("\\[[0-9]]", "[]");
    return Optional.ofNullable(
        ALL.getOrDefault(key, ALL.get(key.replaceFirst("\\.[\\w-]+$", ".*"))));
  }
}
