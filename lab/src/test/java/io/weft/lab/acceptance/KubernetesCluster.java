package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A real Kubernetes with the nodes h1 and h2, built by {@code testing/kubernetes/cluster}. Host 3
 * is outside it.
 */
final class KubernetesCluster implements AutoCloseable {
  static final Path PACKAGING = Path.of("../packaging").toAbsolutePath();
  static final String CONTROL_PLANE = "node-role.kubernetes.io/control-plane";
  private static final Path SCRIPT = Path.of("../testing/kubernetes/cluster").toAbsolutePath();

  private final DockerHosts hosts;
  private String image;

  KubernetesCluster(String name) throws IOException {
    Prerequisite tools = new Prerequisite("kubernetes");
    List.of("etcd", "kubelet", "kube-apiserver", "helm", "containerd").forEach(tools::program);
    tools.require(
        Files.exists(Path.of("/usr/lib/cni/portmap")), "install containernetworking-plugins");
    hosts = DockerHosts.create(name, 3);
  }

  void start(String proxyMode) throws Exception {
    image = System.getenv("KUBERNETES_IMAGE");
    if (image == null) {
      image =
          exec(List.of(
                  "../weft", "package", "kubernetes", "--out", hosts.directory() + "/packages"))
              .lines()
              .filter(line -> line.endsWith(".tar"))
              .findFirst()
              .orElseThrow();
    }
    control("control");
    startNode(1, proxyMode);
    startNode(2, proxyMode);
    await("kubectl get node/h1 node/h2 serviceaccount/default");
  }

  void startNode(int number, String proxyMode) throws Exception {
    control("node", String.valueOf(number), image);
    control("proxy", String.valueOf(number), proxyMode);
  }

  void control(String... arguments) throws Exception {
    exec(
        Stream.concat(
                Stream.of(SCRIPT.toString(), hosts.directory().toString()), Stream.of(arguments))
            .toList());
  }

  Host host(int number) {
    return hosts.host(number);
  }

  /** Also the client outside the pod network. */
  Host controlPlane() {
    return hosts.router();
  }

  String sh(String script) {
    return controlPlane().sh(script);
  }

  String await(String script) {
    return await(controlPlane(), script);
  }

  /** Repeats a script until it succeeds, and returns its last output. */
  static String await(Host host, String script) {
    return host.sh(
        "until out=$({ %s; } 2>&1); do ((SECONDS < 120)) || { echo \"$out\"; exit 1; }; sleep 1; done; echo \"$out\""
            .formatted(script));
  }

  void awaitWeft() {
    sh("kubectl wait node --all --for condition=Ready --timeout 220s");
    sh("kubectl wait pod -A -l app.kubernetes.io/name=weft --for condition=Ready --timeout 120s");
  }

  void apply(String yaml) {
    sh("kubectl apply -f - <<'END'\n---\n" + yaml + "\nEND");
  }

  /**
   * A pod labelled app=NAME that runs a command, then serves its name. Only a probe makes it Ready.
   */
  static String pod(String namespace, String name, int node, int hostPort, String first) {
    return """
    ---
    apiVersion: v1
    kind: Pod
    metadata: {namespace: %s, name: %s, labels: {app: %<s}}
    spec:
      nodeName: h%d
      terminationGracePeriodSeconds: 0
      containers:
        - name: main
          image: busybox:test
          ports: [{name: http, containerPort: 80, hostPort: %d}]
          command: [sh, -c, '%s; exec httpd -f -h /etc']
          readinessProbe: {httpGet: {port: http, path: /hostname}, periodSeconds: 2, timeoutSeconds: 5}
    """
        .formatted(namespace, name, node, hostPort, first);
  }

  static String policy(String namespace, String name, String spec) {
    return "---\n{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {namespace: %s, name: %s}, spec: %s}\n"
        .formatted(namespace, name, spec);
  }

  /** A dry run as one node's service account. kubectl would also need to read the subresource. */
  String patchStatus(String account, String ownNode, String node, String json) {
    return sh(
        """
        token=$(kubectl create token %s --bound-object-kind Node --bound-object-name %s)
        kubectl get configmap kube-root-ca.crt -o 'jsonpath={.data.*}' >/run/ca.crt
        curl -s --cacert /run/ca.crt --oauth2-bearer $token \
        -X PATCH -H content-type:application/strategic-merge-patch+json \
        https://192.0.2.254:6443/api/v1/nodes/%s/status?dryRun=All -d '%s'
        """
            .formatted(account, ownNode, node, json.replace('\'', '"')));
  }

  void createNamespace(String name) {
    sh("kubectl create namespace " + name);
    await("kubectl get serviceaccount default -n " + name);
  }

  void awaitPods(String namespace) {
    sh("kubectl wait pod --all --for condition=Ready --timeout 120s -n " + namespace);
  }

  /** A pod's first address. Here and below, a pod is named as for kubectl. */
  String ip(String pod) {
    return sh("kubectl get pod -o jsonpath={.status.podIP} " + pod);
  }

  static String fetch(String address) {
    return "busybox timeout 2 busybox wget -qO- http://" + address + "/hostname";
  }

  static String fetch(String pod, String address) {
    return "kubectl exec " + pod + " -- " + fetch(address);
  }

  /** Succeeds only if the command ran in the pod and got no response. */
  static String dropped(String pod, String address) {
    return "kubectl exec %s -- sh -c '%s; [ $? = 143 ]'".formatted(pod, fetch(address));
  }

  /** Starts "far" on h1, and "near" and "web" on h2, with a Service and a host port for "web". */
  void deployWorkload() {
    apply(
        pod("default", "far", 1, 0, "true")
            + pod("default", "near", 2, 0, "true")
            + pod("default", "web", 2, 8080, "true")
            + """
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: web}
            spec:
              type: NodePort
              selector: {app: web}
              ipFamilyPolicy: RequireDualStack
              clusterIP: 10.96.0.80
              clusterIPs: [10.96.0.80, "fd00:96::80"]
              ports: [{port: 81, targetPort: http, nodePort: 30080}]
            """);
    awaitPods("default");
  }

  /**
   * Pod address, ClusterIP, NodePort and hostPort, from every pod (so also hairpin), node and
   * outside.
   */
  void assertEveryPathReachesWeb() {
    List<String> external = List.of("192.0.2.1:30080", "192.0.2.2:30080", "192.0.2.2:8080");
    for (String address :
        Stream.concat(Stream.of(ip("web"), "10.96.0.80:81"), external.stream()).toList()) {
      for (String pod : List.of("far", "near", "web")) {
        assertThat(await(fetch(pod, address))).isEqualTo("web");
      }
      assertThat(await(host(1), fetch(address))).isEqualTo("web");
      assertThat(await(host(2), fetch(address))).isEqualTo("web");
    }
    external.forEach(address -> assertThat(await(fetch(address))).isEqualTo("web"));
  }

  private static String exec(List<String> command) throws Exception {
    Process process = Programs.command(command).redirectErrorStream(true).start();
    String output = process.inputReader().readAllAsString();
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  @Override
  public void close() {
    try (hosts) {
      host(1).spawn("weft", "cat /var/log/containers/weft-*");
      host(2).spawn("weft", "cat /var/log/containers/weft-*");
      host(3).spawn("weft-pod", "cat /var/log/containers/weft-*");
    }
  }
}
