package io.weft.node.firewall;

import io.netty.util.NetUtil;
import io.weft.linux.ip.IpAddress;
import io.weft.node.firewall.Rule.Action;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Reads one table in the format of libnftables-json(5). */
final class NftRules {
  private static final Set<String> OTHER_HEADERS =
      Set.of(
          "ip", "ip6", "tcp", "udp", "icmp", "icmpv6", "igmp", "sctp", "dccp", "esp", "ah", "arp");

  /** Values of an expression, besides names, numbers, addresses and their concatenations. */
  private enum Special {
    UNKNOWN,
    /** A field of a header that the packet lacks, which fails even a negated match. */
    ABSENT
  }

  private final String table;
  private final Chains chains;
  private final Map<String, JsonNode> sets = new HashMap<>();

  NftRules(String table, Chains into) {
    this.table = "nft table " + table + " chain ";
    chains = into;
  }

  /** With {@code savedByIptables}, leaves out the chains that iptables-save has shown. */
  void read(JsonNode listing, boolean savedByIptables) {
    for (JsonNode item : listing.path("nftables")) {
      JsonNode body = item.path(kind(item));
      String name = body.path("name").asString("");
      switch (kind(item)) {
        case "set", "map" -> sets.put("@" + name, body.path("elem"));
        case "chain" -> {
          if (body.has("hook")
              && !(savedByIptables && DumpedTable.IPTABLES_CHAINS.contains(name))
              && !body.path("type").asString("").equals("nat")) {
            String policy =
                body.path("policy").asString("").equals("drop")
                    ? table + name + " policy drop"
                    : null;
            chains.add(
                new Chains.Base(
                    table + name,
                    body.path("family").asString(""),
                    body.path("hook").asString(""),
                    policy));
          }
        }
        case "rule" -> readRule(body);
        default -> {}
      }
    }
  }

  private void readRule(JsonNode rule) {
    String chain = table + rule.path("chain").asString("");
    String text = chain + " handle " + rule.path("handle").asString("");
    List<Rule.Condition> conditions = new ArrayList<>();
    for (JsonNode statement : rule.path("expr")) {
      JsonNode body = statement.path(kind(statement));
      switch (kind(statement)) {
        case "match" ->
            conditions.add(
                match(chain, body.path("left"), body.path("op").asString(""), body.path("right")));
        case "limit", "quota", "meter", "ct count" -> conditions.add((_, _) -> Match.MAYBE);
        case "vmap" -> {
          for (JsonNode entry : elements(body.path("data"))) {
            Rule.Condition key = match(chain, body.path("key"), "==", entry.path(0));
            add(
                chain,
                text,
                Stream.concat(conditions.stream(), Stream.of(key)).toList(),
                entry.path(1));
          }
        }
        default -> add(chain, text, List.copyOf(conditions), statement);
      }
    }
  }

  private void add(String chain, String text, List<Rule.Condition> conditions, JsonNode statement) {
    Action action =
        switch (kind(statement)) {
          case "accept" -> Action.ACCEPT;
          case "drop", "reject" -> Action.DROP;
          case "return" -> Action.RETURN;
          case "jump" -> Action.JUMP;
          case "goto" -> Action.GOTO;
          case "mangle" ->
              statement.at("/mangle/key/meta/key").asString("").equals("mark")
                  ? Action.MARK
                  : Action.CONTINUE;
          case "queue", "tproxy", "xt" -> Action.UNKNOWN;
          default -> Action.CONTINUE;
        };
    chains.add(
        chain,
        new Rule(
            text,
            (packet, marked) -> Match.all(conditions.stream().map(c -> c.test(packet, marked))),
            action,
            table + statement.findPath("target").asString("")));
  }

  private Rule.Condition match(String chain, JsonNode left, String operator, JsonNode right) {
    return (packet, marked) -> {
      Object value = value(chain, left, packet, marked);
      if (value == Special.ABSENT) {
        return Match.NO;
      }
      return switch (operator) {
        case "==", "in", "!=" -> contains(right, value).negatedIf(operator.equals("!="));
        default -> Match.MAYBE;
      };
    };
  }

  private static Object value(String chain, JsonNode expression, Packet packet, boolean marked) {
    JsonNode body = expression.path(kind(expression));
    return switch (kind(expression)) {
      case "meta" -> meta(body.path("key").asString(""), packet, marked);
      case "payload" ->
          header(body.path("protocol").asString(""), body.path("field").asString(""), packet);
      case "exthdr" -> body.has("field") ? Special.ABSENT : "false";
      case "fib" -> route(chain, body, packet);
      case "ct" ->
          switch (body.path("key").asString("")) {
            case "state" -> packet.state();
            case "status" -> packet.isTranslated() ? "dnat" : packet.isReply() ? "confirmed" : "";
            case "proto-dst" -> packet.isTranslated() ? packet.port() : Special.UNKNOWN;
            default -> Special.UNKNOWN;
          };
      case "&" -> value(chain, body.path(0), packet, marked).equals(0) ? 0 : Special.UNKNOWN;
      case "concat" -> body.valueStream().map(part -> value(chain, part, packet, marked)).toList();
      default -> Special.UNKNOWN;
    };
  }

  private static Object meta(String key, Packet packet, boolean marked) {
    return switch (key) {
      case "iif", "iifname" -> packet.in();
      case "oif", "oifname" -> packet.out();
      case "l4proto" -> packet.protocol();
      case "nfproto" -> packet.source().isIpv6() ? "ipv6" : "ipv4";
      case "protocol" -> packet.family();
      case "pkttype" -> "host";
      case "mark" -> marked ? Special.UNKNOWN : 0;
      default -> Special.UNKNOWN;
    };
  }

  private static Object header(String protocol, String field, Packet packet) {
    if (!List.of(packet.family(), packet.protocol(), "th").contains(protocol)) {
      return OTHER_HEADERS.contains(protocol) ? Special.ABSENT : Special.UNKNOWN;
    }
    return switch (field) {
      case "saddr" -> packet.source();
      case "daddr" -> packet.destination();
      case "sport" -> packet.sourcePort();
      case "dport" -> packet.port();
      case "protocol", "nexthdr" -> packet.protocol();
      default -> Special.UNKNOWN;
    };
  }

  private static Object route(String chain, JsonNode fib, Packet packet) {
    if (fib.path("result").asString("").equals("type")) {
      return fib.path("flags").toString().contains("saddr")
          ? packet.sourceType()
          : packet.destinationType();
    }
    // ReversePaths provides the route for this one chain.
    return !packet.bridged() || chain.endsWith(" firewalld chain filter_PREROUTING")
        ? "true"
        : Special.UNKNOWN;
  }

  private Match contains(JsonNode pattern, Object value) {
    if (pattern.isArray() || pattern.has("set") || sets.containsKey(pattern.asString(""))) {
      return Match.any(elements(pattern).valueStream().map(element -> contains(element, value)));
    }
    if (pattern.has("elem")) {
      return contains(pattern.at("/elem/val"), value);
    }
    return switch (value) {
      case Special special -> special == Special.ABSENT ? Match.NO : Match.MAYBE;
      case List<?> parts ->
          Match.all(
              IntStream.range(0, parts.size())
                  .mapToObj(i -> contains(pattern.path("concat").path(i), parts.get(i))));
      case IpAddress address -> within(pattern, address.value(), address.bits());
      case Integer number -> within(pattern, BigInteger.valueOf(number), Integer.SIZE);
      // Without /etc/protocols, nft prints numbers.
      case String name when pattern.isInt() ->
          Match.of(name.equals(Map.of(6, "tcp", 17, "udp").get(pattern.asInt())));
      default ->
          pattern.isValueNode()
              ? Match.device(pattern.asString(""), "*", value.toString())
              : Match.MAYBE;
    };
  }

  private static Match within(JsonNode pattern, BigInteger value, int bits) {
    try {
      int hostBits = bits - pattern.at("/prefix/len").asInt(bits);
      return Match.of(
          switch (kind(pattern)) {
            case "prefix" -> number(pattern.at("/prefix/addr")).xor(value).bitLength() <= hostBits;
            case "range" ->
                number(pattern.at("/range/0")).compareTo(value) <= 0
                    && value.compareTo(number(pattern.at("/range/1"))) <= 0;
            default -> number(pattern).equals(value);
          });
    } catch (NumberFormatException _) {
      return Match.MAYBE;
    }
  }

  private static BigInteger number(JsonNode literal) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(literal.asString(""));
    return address == null ? new BigInteger(literal.asString("")) : new BigInteger(1, address);
  }

  private JsonNode elements(JsonNode set) {
    return set.isArray() ? set : sets.getOrDefault(set.asString(""), set.path("set"));
  }

  private static String kind(JsonNode node) {
    return node.propertyStream().map(Map.Entry::getKey).findFirst().orElse("");
  }
}
