package io.weft.kubernetes;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's pod CIDRs. Kubernetes has no API for them, so they come from the control plane's
 * flags. A wrong guess would be permanent, so conflicting evidence is an error.
 */
record PodCidrs(IpPrefix subnet, @Nullable IpPrefix subnet6) {
  private static final String FLAG = "--cluster-cidr";
  private static final String DEFAULT = "10.244.0.0/16";
  private static final String K3S_DEFAULT = "10.42.0.0/16";

  /** The Node annotation with k3s's arguments, including the settings of its configuration file. */
  private static final String K3S_ARGUMENTS = "k3s.io/node-args";

  /**
   * Detects the CIDRs from the Nodes and the controller manager, which kubeadm and Talos run as a
   * static pod.
   */
  static PodCidrs detect(KubernetesClient client) {
    List<Pod> controllerManagers =
        client
            .pods()
            .inNamespace("kube-system")
            .withLabel("component", "kube-controller-manager")
            .list()
            .getItems();
    return of(controllerManagers, client.nodes().list().getItems());
  }

  static PodCidrs of(List<Pod> controllerManagers, List<Node> nodes) {
    Set<String> found = new TreeSet<>();
    controllerManagers.stream()
        .flatMap(pod -> pod.getSpec().getContainers().stream())
        .map(c -> flagValues(Stream.concat(c.getCommand().stream(), c.getArgs().stream())))
        .forEach(found::addAll);
    nodes.forEach(node -> found.addAll(ofK3sServer(node)));
    List<IpPrefix> all =
        (found.isEmpty() ? Set.of(DEFAULT) : found).stream().map(PodCidrs::parse).toList();
    List<IpPrefix> v4 = all.stream().filter(cidr -> !cidr.isIpv6()).distinct().toList();
    List<IpPrefix> v6 = all.stream().filter(IpPrefix::isIpv6).distinct().toList();
    if (v4.size() != 1 || v6.size() > 1) {
      throw undetected("expected one IPv4 and at most one IPv6 " + FLAG + ", but found " + all);
    }
    for (Node node : nodes) {
      for (String range : node.getSpec().getPodCIDRs()) {
        if (all.stream().noneMatch(cidr -> cidr.contains(parse(range)))) {
          throw undetected(
              "Node %s has the podCIDR %s, which is outside %s"
                  .formatted(node.getMetadata().getName(), range, all));
        }
      }
    }
    return new PodCidrs(v4.getFirst(), v6.isEmpty() ? null : v6.getFirst());
  }

  private static List<String> ofK3sServer(Node node) {
    String json = node.getMetadata().getAnnotations().getOrDefault(K3S_ARGUMENTS, "[]");
    List<String> arguments;
    try {
      arguments = List.of(Serialization.unmarshal(json, String[].class));
    } catch (RuntimeException _) {
      throw undetected(
          "Node %s has an invalid %s".formatted(node.getMetadata().getName(), K3S_ARGUMENTS));
    }
    String command =
        arguments.stream().filter(Set.of("server", "agent")::contains).findFirst().orElse("");
    if (!command.equals("server")) {
      return List.of();
    }
    List<String> values = flagValues(arguments.stream());
    return values.isEmpty() ? List.of(K3S_DEFAULT) : values;
  }

  private static List<String> flagValues(Stream<String> arguments) {
    List<String> words = arguments.flatMap(argument -> Stream.of(argument.split("=", 2))).toList();
    List<String> values = new ArrayList<>();
    for (int i = 1; i < words.size(); i++) {
      if (words.get(i - 1).equals(FLAG) && !words.get(i).isBlank()) {
        values.addAll(List.of(words.get(i).split(",", -1)));
      }
    }
    return values;
  }

  /** Parses a CIDR and ignores its host bits, as Kubernetes does. */
  private static IpPrefix parse(String text) {
    try {
      IpPrefix prefix = IpPrefix.parse(text.strip());
      return IpPrefix.around(prefix.ip(), prefix.length());
    } catch (IllegalArgumentException _) {
      throw undetected("'" + text + "' is not a CIDR");
    }
  }

  private static ApiException undetected(String cause) {
    return new ApiException(
        ErrorKind.REFUSED,
        "cannot detect the pod CIDR: " + cause + "; set the chart's network.subnet");
  }
}
