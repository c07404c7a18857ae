package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.KubernetesCluster.PACKAGING;
import static io.weft.lab.acceptance.KubernetesCluster.await;
import static io.weft.lab.acceptance.KubernetesCluster.dropped;
import static io.weft.lab.acceptance.KubernetesCluster.fetch;
import static io.weft.lab.acceptance.KubernetesCluster.pod;
import static io.weft.lab.acceptance.KubernetesCluster.policy;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.ApiClient;
import io.weft.node.api.view.LeaseView;
import io.weft.node.api.view.StatusView;
import io.weft.security.token.JoinToken;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** The Helm chart in dual stack, with kube-proxy in nftables mode. Destructive tests come last. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KubernetesTest {
  private static final String HELM =
      "helm upgrade --install weft "
          + PACKAGING
          + "/helm/weft -n weft --create-namespace --set admins.nodeLabel="
          + " --set podMonitor.enabled=true --set config.registry.quarantine=10s";
  private static final String API =
      "curl -sf --unix-socket /run/weft/weft.sock http://localhost/v1/";
  private static final String SERVICE = "10.96.0.80:81";
  private static final String WEB = "{podSelector: {matchLabels: {app: web}}, ingress: [%s]}";
  private static final String POD_MONITOR_CRD =
      """
      apiVersion: apiextensions.k8s.io/v1
      kind: CustomResourceDefinition
      metadata: {name: podmonitors.monitoring.coreos.com}
      spec:
        group: monitoring.coreos.com
        names: {kind: PodMonitor, plural: podmonitors}
        scope: Namespaced
        versions:
          - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
      """;

  private KubernetesCluster cluster;
  private String web;

  @BeforeAll
  void installTheChartWithAFounderThatStalls() throws Exception {
    cluster = new KubernetesCluster("kubernetes");
    cluster.start("nftables");
    // kubeadm's own manifest, for detection; it is never scheduled.
    cluster
        .host(3)
        .sh(
            """
            kubeadm init phase control-plane controller-manager --kubernetes-version 1.34.0 \
            --pod-network-cidr 10.244.0.0/17,fd00:244::/64
            sed -i 's/^spec:/&\\n  schedulerName: none/' /etc/kubernetes/manifests/kube-controller-manager.yaml
            """);
    await(
        cluster.host(3),
        "kubectl create -f /etc/kubernetes/manifests/kube-controller-manager.yaml");
    cluster.apply(POD_MONITOR_CRD);
    cluster.await("kubectl get podmonitors");
    cluster.sh(HELM + " --set nodeSelector.held=back");
    // h1 has claimed and founded a cluster, and returns only after h2 has taken over.
    String uid = cluster.sh("kubectl -n weft get secret weft-join -o jsonpath={.metadata.uid}");
    String claim =
        "k8s-%016x"
            .formatted(
                UUID.nameUUIDFromBytes((uid + "h1").getBytes(StandardCharsets.UTF_8))
                    .getMostSignificantBits());
    cluster.sh("kubectl -n weft patch secret weft-join -p 'stringData: {cluster: " + claim + "}'");
    cluster.host(1).sh("weft init --set cluster=" + claim);
    cluster.sh(
        "kubectl label node h2 held=back; kubectl wait node h2 --for condition=Ready --timeout 220s");
    cluster.sh("kubectl label node h1 held=back");
    cluster.awaitWeft();
    assertThat(cluster.host(1).client().status().cluster())
        .isEqualTo(cluster.host(2).client().status().cluster())
        .isNotEqualTo(claim);
    cluster.deployWorkload();
    web = cluster.ip("web");
  }

  @AfterAll
  void removeCluster() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @BeforeEach
  void removePolicies() {
    cluster.sh("kubectl delete networkpolicy --all --all-namespaces");
    await(cluster.host(2), API + "policies | grep -v k8s_");
  }

  @Test
  void everyServicePathWorksWithAndWithoutAPolicy() {
    cluster.assertEveryPathReachesWeb();
    cluster.apply(
        policy(
            "default",
            "http",
            "{ingress: [{ports: [{port: http}]}], egress: [{ports: [{port: 80}, {port: 8080}, {port: 30080}]}]}"));
    cluster.await(dropped("far", web + ":99"));
    cluster.assertEveryPathReachesWeb();
    for (String pod : List.of("far", "near", "web")) {
      assertThat(cluster.await(fetch(pod, "[fd00:96::80]:81"))).isEqualTo("web");
    }
  }

  @Test
  void policyFollowsPodAndNamespaceLabels() {
    cluster.createNamespace("other");
    cluster.apply(
        pod("other", "far", 1, 0, "true")
            + policy(
                "default",
                "web",
                WEB.formatted(
                    "{from: [{podSelector: {matchLabels: {app: far}}}, {namespaceSelector: {matchLabels: {team: a}}}]}")));
    cluster.awaitPods("other");
    cluster.await(dropped("-n other far", web));
    cluster.await(fetch("far", SERVICE));
    for (String address : List.of(web, SERVICE, "192.0.2.2:30080", "192.0.2.2:8080")) {
      cluster.sh(dropped("near", address));
    }
    assertThat(cluster.controlPlane().succeeds(fetch("192.0.2.2:30080"))).isFalse();

    cluster.sh("kubectl label namespace other team=a; kubectl label --overwrite pod near app=far");
    cluster.await(fetch("-n other far", web));
    cluster.await(fetch("near", SERVICE));
    cluster.sh("kubectl label namespace other team-; kubectl label --overwrite pod near app=near");
    cluster.await(dropped("-n other far", web));
    cluster.await(dropped("near", web));

    cluster.sh("kubectl delete pod -n other far");
    await(cluster.host(2), API + "endpoints | grep -vF far.other");
  }

  @Test
  void egressPolicySeesTheServicesBackend() {
    cluster.await(fetch("far", cluster.ip("near")));
    cluster.sh("kubectl exec far -- ping -c 1 192.0.2.3");
    cluster.apply(
        policy(
            "default",
            "out",
            "{policyTypes: [Egress], egress: [{to: [{podSelector: {matchLabels: {app: web}}}], ports: [{port: http}]}]}"));
    cluster.await(dropped("far", cluster.ip("near")));
    cluster.sh(dropped("far", "192.0.2.3"));
    assertThat(cluster.await(fetch("far", SERVICE))).isEqualTo("web");
  }

  @Test
  void theServiceAccountCannotWriteOtherObjects() {
    String ask = "kubectl auth can-i -n weft --as system:serviceaccount:weft:weft ";
    assertThat(cluster.sh(ask + "update secret/weft-join")).isEqualTo("yes");
    for (String denied :
        List.of(
            "list secrets",
            "get secret/other",
            "create secrets",
            "patch configmap/weft-config",
            "patch nodes",
            "patch pods",
            "delete networkpolicies")) {
      assertThat(cluster.controlPlane().run(ask + denied).out()).as(denied).startsWith("no");
    }
  }

  @Test
  void anAgentCanChangeOnlyItsOwnNodesCondition() {
    String condition = "{'status': {'conditions': [{'type': '%s', 'status': 'Unknown'}]}}";
    String own = condition.formatted("NetworkUnavailable");
    assertThat(patchAsFirstAgent("h1", own)).contains("kubeletVersion", "Unknown");
    assertThat(patchAsFirstAgent("h2", own)).contains("only its own Node");
    for (String change :
        List.of(
            condition.formatted("Ready"),
            "{'metadata': {'labels': {'a': 'b'}}}",
            "{'status': {'addresses': null}}")) {
      assertThat(patchAsFirstAgent("h1", change)).contains("only the NetworkUnavailable");
    }
  }

  private String patchAsFirstAgent(String node, String json) {
    return cluster.patchStatus("-n weft weft", "h1", node, json);
  }

  @Test
  void aNodeIsTaintedWhilePodsCannotStart() {
    String describe = "kubectl get node h1 -o jsonpath='{.spec.taints}{.status.conditions}'";
    cluster.host(1).sh("cd /opt/cni/bin; until rm -f weft && mkdir -p weft/obstacle; do :; done");
    try {
      cluster.await(describe + " | grep 'network-unavailable.*cni/bin.*WeftNotReady'");
    } finally {
      cluster.host(1).sh("rm -r /opt/cni/bin/weft");
    }
    cluster.await(describe + " | grep -v network-unavailable | grep WeftReady");
  }

  @Test
  void thePodCidrsAreKubeadms() {
    assertPodCidrsAreKubeadms();
  }

  private void assertPodCidrsAreKubeadms() {
    assertThat(cluster.host(1).sh(API + "networks")).contains("10.244.0.0/17", "fd00:244::/64");
  }

  @Test
  void helmTestVerifiesBothNodes() {
    assertThat(cluster.sh("helm test weft -n weft --logs"))
        .contains("testing 2 of 2 hosts", "ok: ");
  }

  @Test
  void thePodMonitorsPortServesMetricsToPods() {
    String port = cluster.sh("kubectl -n weft get podmonitor weft -o jsonpath={..port}");
    String target =
        cluster.sh(
            "kubectl -n weft get pod -l app.kubernetes.io/name=weft -o jsonpath='{.items[0].status.podIP}:{.items[0].spec.containers[0].ports[?(@.name==\"%s\")].containerPort}'"
                .formatted(port));
    for (String pod : List.of("far", "near")) {
      assertThat(
              cluster.await(
                  "kubectl exec %s -- wget -qO- http://%s/metrics".formatted(pod, target)))
          .contains("weft_quorum");
    }
  }

  @Test
  void aRevokedTokenAndAnEmptiedSecretAreReplaced() {
    String read = "kubectl -n weft get secret weft-join -o jsonpath={.data.%s} | base64 -d";
    String id = JoinToken.parse(cluster.sh(read.formatted("token"))).id();
    cluster.host(2).client().revokeToken(id);
    cluster.await(read.formatted("token") + " | grep -qv " + id);
    cluster.sh("kubectl -n weft patch secret weft-join -p '{\"data\": null}'");
    cluster.await(
        read.formatted("cluster") + " | grep -x " + cluster.host(2).client().status().cluster());
  }

  @Test
  void aRolloutLosesNoPacket() {
    cluster.apply(
        policy(
            "default", "web", WEB.formatted("{from: [{podSelector: {matchLabels: {app: far}}}]}")));
    cluster.await(dropped("near", web));
    StatusView before = cluster.host(2).client().status();
    startPing();
    cluster
        .controlPlane()
        .spawn("conditions", "kubectl get node h2 -w -o jsonpath={..reason} >/run/reasons");
    cluster.sh(
        "kubectl -n kube-system delete pod kube-controller-manager"); // nothing to detect now
    cluster.sh(HELM + " --set podAnnotations.revision=second");
    cluster.sh("kubectl -n weft rollout status daemonset/weft --timeout 220s");
    assertNoPingLost();
    cluster.await("grep 'WeftStopped.*WeftReady' /run/reasons");
    cluster.controlPlane().kill("conditions");
    assertPodCidrsAreKubeadms();
    StatusView after = cluster.host(2).client().status();
    assertThat(after.node()).isEqualTo(before.node());
    assertThat(after.generation()).isGreaterThan(before.generation());
    cluster.sh(dropped("near", web));
  }

  @Test
  void trafficSurvivesAnApiServerOutageAndExpiredWatchesRelist() throws Exception {
    cluster.apply(policy("default", "old", WEB.formatted("{}")));
    await(cluster.host(2), API + "policies | grep k8s_default_old");
    String version =
        cluster.sh("kubectl get networkpolicy old -o jsonpath={.metadata.resourceVersion}");
    startPing();
    cluster.controlPlane().kill("apiserver");
    cluster
        .host(1)
        .sh(
            "ctr -n k8s.io containers ls -q 'labels.\"io.kubernetes.container.name\"==weft' | grep -Fxf <(ctr -n k8s.io tasks ls -q) | xargs ctr -n k8s.io tasks kill -s KILL");
    await(cluster.host(1), API + "status | grep kubernetes-api");
    assertThat(cluster.host(1).client().policies().policies()).hasSize(1);

    // A restarted API server has no history from before its start, so these changes are in no
    // watch.
    String block = " INPUT -i eth0 -p tcp --dport 6443 -j REJECT";
    cluster.sh("iptables -A" + block);
    cluster.control("apiserver");
    cluster.apply(
        policy(
            "default", "new", WEB.formatted("{from: [{podSelector: {matchLabels: {app: far}}}]}")));
    cluster.sh("kubectl delete networkpolicy old; kubectl label pod near seen=by-relist");
    cluster.controlPlane().kill("apiserver");
    cluster.control("apiserver");
    cluster.await(
        "kubectl get --raw '/api/v1/pods?watch=1&timeoutSeconds=2&resourceVersion="
            + version
            + "' | grep Expired");
    cluster.sh("iptables -D" + block);

    await(cluster.host(1), API + "endpoints | grep by-relist");
    cluster.await(dropped("near", web));
    assertNoPingLost();
    await(cluster.host(1), API + "status | grep -v kubernetes-");
  }

  @Test
  @Order(Order.DEFAULT + 1)
  void anOutsideHostJoinsAndDeletedNodesFreeTheirBlocks() throws Exception {
    Host outside = cluster.host(3);
    outside.sh(
        "weft join 192.0.2.1 --token $(kubectl -n weft exec daemonset/weft -- weft token create)");
    outside.startAgent();
    await(
        outside, "weft expose kubernetes --label app=vm --label weft.kubernetes.namespace=default");
    cluster.apply(
        policy(
            "default", "web", WEB.formatted("{from: [{podSelector: {matchLabels: {app: vm}}}]}")));
    cluster.await(dropped("far", web));
    assertThat(await(outside, fetch(web))).isEqualTo("web");

    // A running node leaves, and returns as a new host.
    deleteFirstNode();
    cluster.sh("kubectl delete pod --all-namespaces --field-selector spec.nodeName=h1 --force");
    cluster.host(1).kill("kubelet");
    cluster.control("kubelet", "1");
    cluster.await("kubectl label node h1 held=back");
    cluster.apply(pod("default", "again", 1, 0, "true"));
    cluster.awaitPods("default");
    assertThat(cluster.await(fetch("near", cluster.ip("again")))).isEqualTo("again");

    // A dead one is removed by the others.
    await(cluster.host(2), "[ $(" + API + "voters | grep -o '\"follower\"' | wc -l) = 2 ]");
    cluster.host(1).reboot();
    deleteFirstNode();
    assertThat(outside.sh(fetch(web))).isEqualTo("web");
  }

  private void deleteFirstNode() {
    ApiClient observer = cluster.host(2).client();
    String id =
        observer.members().members().stream()
            .filter(m -> m.name().equals("h1") && !m.state().equals("left"))
            .findFirst()
            .orElseThrow()
            .id();
    assertThat(observer.leases().leases()).extracting(LeaseView::holder).contains(id);
    cluster.sh("kubectl delete node h1");
    await(cluster.host(2), API + "leases | grep -v " + id);
    cluster.await("kubectl -n weft get configmap weft-nodes -o jsonpath={.data} | grep -v " + id);
  }

  private void startPing() {
    cluster.await(fetch("far", web));
    cluster.sh(
        "kubectl exec far -- sh -c 'ping -i 0.1 %s >/tmp/ping 2>&1 & echo $! >/tmp/pid'"
            .formatted(web));
  }

  /** Only the last request may still be unanswered. */
  private void assertNoPingLost() {
    String summary =
        cluster.sh(
            "kubectl exec far -- sh -c 'kill -INT $(cat /tmp/pid); until grep transmitted /tmp/ping; do sleep 1; done'");
    String[] counts = summary.split("\\D+", -1);
    assertThat(Integer.parseInt(counts[1]))
        .as(summary)
        .isGreaterThan(10)
        .isGreaterThanOrEqualTo(Integer.parseInt(counts[0]) - 1);
  }
}
