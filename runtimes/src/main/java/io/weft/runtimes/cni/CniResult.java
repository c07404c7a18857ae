package io.weft.runtimes.cni;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.records.EndpointRecord;
import io.weft.vxlan.desired.DeviceNames;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The result of a chain of plugins so far, in the caller's version of the specification. */
final class CniResult {
  private final ObjectNode result = PluginCall.JSON.createObjectNode();
  private final String version;

  CniResult(JsonNode config) {
    JsonNode previous = config.path("prevResult");
    if ((config.hasNonNull("prevResult") && !previous.isObject())
        || Stream.of("interfaces", "ips", "routes")
            .anyMatch(key -> previous.hasNonNull(key) && !previous.path(key).isArray())) {
      throw new PluginException(Code.UNDECODABLE, "prevResult is not a CNI result");
    }
    if (previous instanceof ObjectNode object) {
      result.setAll(object);
    }
    version = config.path("cniVersion").asString("");
    result.put("cniVersion", version);
    if (!config.path("dns").isEmpty()) {
      result.set("dns", config.path("dns"));
    }
  }

  JsonNode with(Containers.Request request, Containers.Attached attached) {
    EndpointRecord record = attached.record();
    ArrayNode interfaces = result.withArrayProperty("interfaces");
    // The bandwidth plugin looks for the host's end here.
    ObjectNode outer = interfaces.addObject().put("name", DeviceNames.port(record.id()));
    ObjectNode inner =
        interfaces
            .addObject()
            .put("name", request.owner().slot())
            .put("mac", record.mac().toString())
            .put("sandbox", request.netns());
    CniChecks.port(record)
        .ifPresent(port -> {
          outer.put("mac", String.valueOf(port.mac()));
          if (version.equals(CniPlugin.LATEST)) {
            outer.put("mtu", port.mtu());
            inner.put("mtu", port.mtu());
          }
        });
    for (IpPrefix address : attached.addresses()) {
      ObjectNode ip =
          result
              .withArrayProperty("ips")
              .addObject()
              .put("address", address.toString())
              .put("interface", interfaces.size() - 1);
      if (version.startsWith("0.")) {
        ip.put("version", address.isIpv6() ? "6" : "4");
      }
      attached
          .router(address)
          .ifPresent(router -> {
            ip.put("gateway", router);
            result
                .withArrayProperty("routes")
                .addObject()
                .put("dst", anywhere(address.isIpv6()))
                .put("gw", router);
          });
    }
    if (request.resolver() && result.path("dns").isEmpty()) {
      ObjectNode dns = result.putObject("dns");
      dns.putArray("nameservers").add(Containers.NAMESERVER);
      dns.putArray("search").add(request.network().name() + ".weft");
    }
    return result;
  }

  /** The addresses that this result lists for an interface of the container. */
  List<IpPrefix> addressesOf(String ifName) {
    List<IpPrefix> addresses = new ArrayList<>();
    for (JsonNode ip : result.path("ips")) {
      JsonNode device = result.path("interfaces").path(ip.path("interface").asInt(-1));
      if (device.path("name").asString("").equals(ifName)
          && !device.path("sandbox").asString("").isEmpty()) {
        try {
          addresses.add(IpPrefix.parse(ip.path("address").asString("")));
        } catch (IllegalArgumentException e) {
          throw new PluginException(Code.UNDECODABLE, "prevResult: " + e.getMessage());
        }
      }
    }
    return addresses;
  }

  boolean listsDefaultRoute(boolean ipv6) {
    return result
        .path("routes")
        .valueStream()
        .anyMatch(route -> route.path("dst").asString("").equals(anywhere(ipv6)));
  }

  private static String anywhere(boolean ipv6) {
    return ipv6 ? "::/0" : "0.0.0.0/0";
  }
}
