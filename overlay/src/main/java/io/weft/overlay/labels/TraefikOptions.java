package io.weft.overlay.labels;

import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The options that labels can set in Traefik 3.7. It rejects a whole configuration for one unknown
 * key or mistyped value, so nothing else is passed on.
 */
public final class TraefikOptions {
  /** The default is null if every value differs from leaving the option out. */
  public record Option(TraefikType type, @Nullable String defaultValue) {
    boolean isDefault(Object value) {
      return defaultValue != null
          && type.meaning(value).equals(type.meaning(type.parse("", defaultValue)));
    }
  }

  /**
   * A prefix, then its options as NAME[:TYPE][=DEFAULT]. The default is the type's zero unless
   * given; {@code ?} is none. {@code *} stands for a name, {@code []} for an index, and braces for
   * alternatives.
   */
  private static final String TABLE =
      """
      {http,tcp,udp}.routers.* service entrypoints:LIST
      {http,tcp}.routers.* rule rulesyntax middlewares:LIST priority:NUMBER tls:SECTION
      {http,tcp}.routers.*.tls certresolver options domains[].main domains[].sans:LIST
      http.routers.*.observability {accesslogs,metrics,tracing}:FLAG=? traceverbosity=minimal
      tcp.routers.*.tls passthrough:FLAG
      {http,tcp,udp}.services.*.loadbalancer server.port
      {http,tcp}.services.*.loadbalancer serverstransport
      {http,tcp}.services.*.loadbalancer.healthcheck port:NUMBER timeout:DURATION=5s
      {http,tcp}.services.*.loadbalancer.healthcheck interval:DURATION=30s unhealthyinterval:DURATION=?
      http.services.* middlewares:LIST
      http.services.*.loadbalancer passhostheader:FLAG=true strategy=wrr {sticky,sticky.cookie}:SECTION
      http.services.*.loadbalancer responseforwarding.flushinterval:DURATION=100ms
      http.services.*.loadbalancer.server scheme url weight:NUMBER=? preservepath:FLAG
      http.services.*.loadbalancer.sticky.cookie name samesite domain path=/
      http.services.*.loadbalancer.sticky.cookie {secure,httponly}:FLAG maxage:NUMBER
      http.services.*.loadbalancer.healthcheck path method scheme hostname headers.*=? mode=http
      http.services.*.loadbalancer.healthcheck status:NUMBER followredirects:FLAG=true
      http.services.*.loadbalancer.passivehealthcheck failurewindow:DURATION=10s maxfailedattempts:NUMBER=1
      tcp.services.*.loadbalancer server.tls:FLAG terminationdelay:NUMBER=? healthcheck.{send,expect}
      tcp.services.*.loadbalancer {healthcheck,proxyprotocol}:SECTION proxyprotocol.version:NUMBER=2
      {http,tcp}.middlewares.* {ipallowlist,ipwhitelist}.sourcerange:LIST
      tcp.middlewares.* inflightconn.amount:NUMBER
      http.middlewares.* addprefix.prefix replacepath.path chain.middlewares:LIST
      http.middlewares.* {compress,contenttype}:SECTION contenttype.autodetect:FLAG=?
      http.middlewares.* stripprefix.prefixes:LIST stripprefix.forceslash:FLAG=? stripprefixregex.regex:LIST
      http.middlewares.* grpcweb.alloworigins:LIST inflightreq.amount:NUMBER
      http.middlewares.* {ipallowlist,ipwhitelist}.ipstrategy:SECTION ipallowlist.rejectstatuscode:NUMBER
      http.middlewares.*.{basicauth,digestauth} users:LIST usersfile realm headerfield removeheader:FLAG
      http.middlewares.*.buffering {max,mem}{request,response}bodybytes:NUMBER retryexpression
      http.middlewares.*.circuitbreaker expression checkperiod:DURATION=100ms responsecode:NUMBER=503
      http.middlewares.*.circuitbreaker {fallback,recovery}duration:DURATION=10s
      http.middlewares.*.compress {excluded,included}contenttypes:LIST minresponsebodybytes:NUMBER
      http.middlewares.*.compress encodings:LIST=gzip,br,zstd defaultencoding
      http.middlewares.*.encodedcharacters allowencoded{slash,backslash,nullcharacter,semicolon}:FLAG
      http.middlewares.*.encodedcharacters allowencoded{percent,questionmark,hash}:FLAG
      http.middlewares.*.errors {status,errorrequestheaders}:LIST service query statusrewrites.*:NUMBER=?
      http.middlewares.*.forwardauth address headerfield authsigninurl authresponseheadersregex
      http.middlewares.*.forwardauth auth{request,response}headers:LIST addauthcookiestoresponse:LIST
      http.middlewares.*.forwardauth {forwardbody,preservelocationheader,preserverequestmethod}:FLAG
      http.middlewares.*.forwardauth {trustforwardheader,tls.caoptional}:FLAG=?
      http.middlewares.*.forwardauth maxbodysize:NUMBER=-1 maxresponsebodysize:NUMBER=?
      http.middlewares.*.{forwardauth,ratelimit.redis}.tls ca cert key insecureskipverify:FLAG
      http.middlewares.*.headers {customrequest,customresponse,sslproxy}headers.*=? publickey
      http.middlewares.*.headers contentsecuritypolicy{,reportonly} {referrer,permissions}policy
      http.middlewares.*.headers custom{frameoptions,browserxss}value {allowedhosts,hostsproxyheaders}:LIST
      http.middlewares.*.headers {framedeny,contenttypenosniff,browserxssfilter,isdevelopment}:FLAG
      http.middlewares.*.headers stsseconds:NUMBER=? {stsincludesubdomains,stspreload,forcestsheader}:FLAG
      http.middlewares.*.headers accesscontrolallow{headers,methods,originlist,originlistregex}:LIST
      http.middlewares.*.headers accesscontrolexposeheaders:LIST accesscontrolmaxage:NUMBER
      http.middlewares.*.headers {accesscontrolallowcredentials,addvaryheader}:FLAG
      http.middlewares.*.headers ssl{redirect,temporaryredirect,forcehost}:FLAG=? {sslhost,featurepolicy}=?
      http.middlewares.*.{ipallowlist,ipwhitelist,{inflightreq,ratelimit}.sourcecriterion}.ipstrategy \
      depth:NUMBER excludedips:LIST ipv6subnet:NUMBER=?
      http.middlewares.*.{inflightreq,ratelimit}.sourcecriterion requestheadername requesthost:FLAG
      http.middlewares.*.passtlsclientcert pem:FLAG info.{notafter,notbefore,sans,serialnumber}:FLAG
      http.middlewares.*.passtlsclientcert.info.subject organizationalunit:FLAG
      http.middlewares.*.passtlsclientcert.info.{subject,issuer} \
      {country,province,locality,organization,commonname,serialnumber,domaincomponent}:FLAG
      http.middlewares.*.ratelimit average:NUMBER burst:NUMBER=1 period:DURATION=1s
      http.middlewares.*.ratelimit.redis endpoints:LIST=localhost:6379 username password
      http.middlewares.*.ratelimit.redis {db,poolsize,minidleconns,maxactiveconns}:NUMBER
      http.middlewares.*.ratelimit.redis {read,write}timeout:DURATION=3s dialtimeout:DURATION=5s
      http.middlewares.*.redirectregex regex replacement permanent:FLAG
      http.middlewares.*.redirectscheme scheme port permanent:FLAG
      http.middlewares.*.replacepathregex regex replacement
      http.middlewares.*.retry attempts:NUMBER {initialinterval,timeout}:DURATION status:LIST
      http.middlewares.*.retry {disableretryonnetworkerror,retrynonidempotentmethod}:FLAG
      http.middlewares.*.retry maxrequestbodybytes:NUMBER=2097152
      tls.stores.*.defaultgeneratedcert resolver domain.main domain.sans:LIST
      """;

  /** Any plugin option. It is passed on as text, since a plugin decodes its own settings. */
  private static final Option PLUGIN = new Option(TraefikType.TEXT, null);

  /** By lowercase key, without {@code traefik.}. */
  public static final Map<String, Option> ALL = table();

  private TraefikOptions() {}

  private static Map<String, Option> table() {
    Map<String, Option> options = new TreeMap<>();
    for (String line : TABLE.lines().toList()) {
      List<String> words = List.of(line.split(" ", -1));
      for (String word : words.subList(1, words.size())) {
        String[] sides = word.split("=", 2);
        String[] parts = sides[0].split(":", 2);
        TraefikType type = parts.length == 1 ? TraefikType.TEXT : TraefikType.valueOf(parts[1]);
        String zero =
            switch (type) {
              case TEXT, LIST -> "";
              case NUMBER, DURATION -> "0";
              case FLAG, SECTION -> "false";
            };
        String value = sides.length == 1 ? zero : sides[1];
        expand(
            words.getFirst() + "." + parts[0],
            new Option(type, value.equals("?") ? null : value),
            options);
      }
    }
    return Collections.unmodifiableMap(options);
  }

  private static void expand(String key, Option option, Map<String, Option> options) {
    int open = key.lastIndexOf('{');
    if (open < 0) {
      options.put(key, option);
      return;
    }
    int close = key.indexOf('}', open);
    for (String alternative : key.substring(open + 1, close).split(",", -1)) {
      expand(key.substring(0, open) + alternative + key.substring(close + 1), option, options);
    }
  }

  /**
   * Looks up the option at a path within an object. Returns the normalized path and the option, or
   * empty if there is no such option. Normalizing lowercases the words that Traefik defines, and
   * keeps the case of names that the user chose, such as a header's.
   */
  static Optional<Map.Entry<String, Option>> find(TraefikName object, String path) {
    String lower = path.toLowerCase(Locale.ROOT);
    String key =
        object.protocol() + "." + object.kind() + ".*." + lower.replaceAll("\\[[0-9]+]", "[]");
    if (ALL.containsKey(key)) {
      return Optional.of(Map.entry(lower, ALL.get(key)));
    }
    boolean plugin = key.matches("http\\.middlewares\\.\\*\\.plugin\\.[^.\\[]+(\\..+)?");
    int name = (plugin ? path.indexOf('.') : path.lastIndexOf('.')) + 1;
    return Optional.ofNullable(plugin ? PLUGIN : ALL.get(key.replaceFirst("\\.[^.\\[]+$", ".*")))
        .map(option ->
            Map.entry(
                path.substring(0, name).toLowerCase(Locale.ROOT) + path.substring(name), option));
  }
}
