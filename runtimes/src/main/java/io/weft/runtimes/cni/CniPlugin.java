package io.weft.runtimes.cni;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.runtime.PodHook;
import io.weft.overlay.agent.query.EndpointQueries;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Metadata;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.input.InputText;
import io.weft.overlay.records.WeftLabels;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.vxlan.desired.DeviceNames;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** One call under the CNI specification. The executable handles VERSION and checks cniVersion. */
record CniPlugin(
    Containers containers, @Nullable PodHook pods, PluginCall call, ObjectNode config) {
  static final String LATEST = "1.1.0";
  private static final Pattern IDENTIFIER = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.-]{0,255}");

  static String run(Containers containers, @Nullable PodHook pods, PluginCall call) {
    ObjectNode error = PluginCall.JSON.createObjectNode().put("cniVersion", LATEST);
    try {
      ObjectNode config = call.json();
      error.put("cniVersion", config.path("cniVersion").asString(LATEST));
      return new CniPlugin(containers, pods, call, config).dispatch();
    } catch (PluginException e) {
      error.put("code", e.code.number).put("msg", e.getMessage());
    } catch (ApiException e) {
      Code code =
          call.command().equals("STATUS")
              ? Code.NOT_AVAILABLE
              : e.kind() == ErrorKind.REFUSED ? Code.TRY_AGAIN : Code.INVALID_CONFIG;
      error.put("code", code.number).put("msg", e.line());
    }
    return PluginCall.failure(error);
  }

  private String dispatch() {
    String name = config.path("name").asString("");
    if (!config.path("name").isString() || !IDENTIFIER.matcher(name).matches()) {
      throw new PluginException(Code.INVALID_CONFIG, "set \"name\" to the name of a Weft network");
    }
    switch (call.command()) {
      case "ADD" -> {
        return add(owner(), name);
      }
      // After a failed ADD, the interface name may belong to another network.
      case "DEL" -> find(name).ifPresent(endpoint -> containers.release(endpoint.owner(), false));
      case "CHECK" -> check(name);
      case "STATUS" -> CniChecks.status(containers.calls(), containers.calls().network(name));
      case "GC" -> collect(name);
      default ->
          throw new PluginException(
              Code.INVALID_ENVIRONMENT, "this agent does not support the CNI_COMMAND");
    }
    return PluginCall.success(null);
  }

  private Owner owner() {
    if (!IDENTIFIER.matcher(call.containerId()).matches()) {
      throw new PluginException(
          Code.INVALID_ENVIRONMENT,
          "CNI_CONTAINERID must be 1 to 256 letters, digits, '_', '.' or '-', starting with a letter or digit");
    }
    if (!DeviceNames.isInterfaceName(call.ifName())) {
      throw new PluginException(
          Code.INVALID_ENVIRONMENT,
          "CNI_IFNAME must be 1 to 15 characters without '/', ':' or spaces");
    }
    return new Owner(Owner.Kind.CNI, call.containerId(), call.ifName());
  }

  private Optional<LocalEndpoint> find(String network) {
    return containers.find(owner()).filter(endpoint -> endpoint.networkName().equals(network));
  }

  private String add(Owner owner, String name) {
    if (!config.at("/ipam/type").asString("").isEmpty()) {
      throw new PluginException(
          Code.UNSUPPORTED_FIELD,
          "unsupported ipam %s: Weft assigns the addresses; remove the key"
              .formatted(InputText.excerpt(config.path("ipam").toString())));
    }

    CniResult result = new CniResult(config);
    Network network = containers.calls().network(name);
    if (network.kind() == NetworkKind.POOL) {
      throw new PluginException(
          Code.INVALID_CONFIG,
          "network '%s' is an address pool; use an overlay network".formatted(name));
    }
    Metadata metadata = metadata(name);
    PodmanSpec spec =
        config.has("weft.podman") && PodmanSpec.isStored(owner.id())
            ? PodmanSpec.starting(new Podman(config), owner.id())
            : PodmanSpec.NONE;
    Containers.Request request =
        new Containers.Request(
            owner,
            network,
            call.netns(),
            metadata,
            spec,
            ips(),
            config.at("/runtimeConfig/mac").asString(call.arg("MAC")),
            enabled("resolver"),
            enabled("defaultRoute"),
            List.of());
    return PluginCall.attached(result.with(request, containers.attach(request)), spec);
  }

  private boolean enabled(String key) {
    if (config.has(key) && !config.path(key).isBoolean()) {
      throw new PluginException(Code.INVALID_CONFIG, "\"" + key + "\" must be true or false");
    }
    return config.path(key).asBoolean(true);
  }

  private List<String> ips() {
    for (String pointer : List.of("/runtimeConfig/ips", "/args/cni/ips")) {
      if (!config.at(pointer).isEmpty()) {
        return PluginCall.texts(config.at(pointer));
      }
    }
    return call.arg("IP").isEmpty() ? List.of() : List.of(call.arg("IP").split(",", -1));
  }

  private Metadata metadata(String network) {
    String name = call.arg("K8S_POD_NAME"); // podman passes the container's name here too
    String namespace = call.arg("K8S_POD_NAMESPACE");
    if (pods != null && !namespace.isEmpty()) {
      try {
        return pods.describe(namespace, name, call.arg("K8S_POD_UID"));
      } catch (RuntimeException e) {
        throw new PluginException(
            Code.TRY_AGAIN, "cannot read the pod's labels: " + e.getMessage());
      }
    }
    TreeMap<String, String> labels = new TreeMap<>();
    for (JsonNode label : config.at("/args/cni/labels")) {
      if (label.path("key").asString("").isEmpty()) {
        throw new PluginException(
            Code.INVALID_CONFIG,
            "args.cni.labels must be a list of objects with a key and a value");
      }
      labels.put(label.path("key").asString(""), label.path("value").asString(""));
    }
    if (!namespace.isEmpty()) {
      labels.put(WeftLabels.POD, name); // its node's probes must reach it
    }
    JsonNode aliases = config.at("/runtimeConfig/aliases"); // podman groups them by network
    return new Metadata(
        name.isEmpty() ? Metadata.anonymous(call.containerId()).name() : name,
        labels,
        PluginCall.texts(aliases.isObject() ? aliases.path(network) : aliases),
        List.of());
  }

  private void check(String network) {
    LocalEndpoint endpoint =
        find(network)
            .filter(found -> found.stage().isPublished())
            .orElseThrow(() ->
                new PluginException(
                    Code.UNKNOWN_CONTAINER,
                    "container %s has no interface %s on network %s"
                        .formatted(call.containerId(), call.ifName(), network)));
    CniChecks.attachment(endpoint, call.netns(), new CniResult(config));
  }

  private void collect(String network) {
    // Some versions of libcni use the second key, and Go writes null for an empty list.
    JsonNode listed =
        config.path(
            config.has("cni.dev/valid-attachments")
                ? "cni.dev/valid-attachments"
                : "cni.dev/attachments");
    if (!(listed.isArray() || listed.isNull())
        || !listed
            .valueStream()
            .allMatch(a -> a.path("containerID").isString() && a.path("ifname").isString())) {
      throw new PluginException(
          Code.INVALID_CONFIG,
          "cni.dev/valid-attachments must be a list of objects with containerID and ifname");
    }
    Set<Owner> valid =
        listed
            .valueStream()
            .map(a ->
                new Owner(
                    Owner.Kind.CNI,
                    a.path("containerID").asString(""),
                    a.path("ifname").asString("")))
            .collect(Collectors.toSet());
    ApiException failure = null;
    for (LocalEndpoint endpoint : containers.calls().endpoints(EndpointQueries::allocations)) {
      if (endpoint.owner().runtime() == Owner.Kind.CNI
          && endpoint.networkName().equals(network)
          && !valid.contains(endpoint.owner())) {
        try {
          containers.release(endpoint.owner(), true);
        } catch (ApiException e) {
          failure = e;
        }
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}
