package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.VerifyCheckView;
import io.weft.node.api.view.VerifyRequest;
import io.weft.node.api.view.VerifyView;
import io.weft.node.cli.WeftMain;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs verifications on a lab, and looks for what they leave behind. */
record VerifyRig(AcceptanceLab lab) {
  static final String PATH = "/v1/verifications";

  /** A verification that was started through the API. */
  record Run(ApiClient client, String id) {
    static Run start(ApiClient client, int timeoutSeconds, String... hosts) {
      var request = new VerifyRequest(List.of(hosts), null, timeoutSeconds * 1_000L);
      return new Run(client, client.call("POST", PATH, request, VerifyView.class).id());
    }

    VerifyView poll(int after) {
      return client.get(PATH + "/" + id + "?after=" + after, VerifyView.class);
    }

    void untilRunning(String check) throws Exception {
      until(check + " runs", () -> check.equals(poll(0).running()));
    }

    VerifyView result() {
      VerifyView view = poll(0);
      while (!view.done()) {
        view = poll(view.checks().size());
      }
      return view;
    }
  }

  /** The details and hints of the failures, by "CHECK FROM" or "CHECK FROM TO". */
  static Map<String, String> failures(VerifyView view) {
    return view.checks().stream()
        .filter(c -> c.result().equals(VerifyCheckView.FAILED))
        .collect(
            Collectors.toMap(
                c -> c.name() + " " + c.from() + (c.to() == null ? "" : " " + c.to()),
                c -> c.detail() + " / " + c.hint()));
  }

  String weft(int exitCode, String line) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    String[] args = (line + " --socket " + lab.lab().socket(1)).split(" ", -1);
    assertThat(WeftMain.run(out, out, args)).as("%s", text).isEqualTo(exitCode);
    return text.toString();
  }

  /** Breaks a host's forwarding with one nftables rule, until closed. */
  AutoCloseable drop(int host, String family, String match) {
    lab.sh(
        host,
        "nft 'table %s broken { chain c { type filter hook forward priority 0; %s counter drop; }; }'"
            .formatted(family, match));
    return () -> lab.sh(host, "nft delete table " + family + " broken");
  }

  String agent(int host) {
    return "/proc/" + lab.lab().status().hosts().get(host - 1).pid();
  }

  /** A host's devices, routing, rules, namespaces and view of the cluster. */
  List<String> state(int host) {
    ApiClient client = lab.client(host).local();
    String kernel =
        lab.sh(
            host,
            """
            ip -br link | cut -d' ' -f1; ip rule; ip -4 route show table all; nft list tables | grep weft
            nft list ruleset | grep -E '198[.]1[89][.]|verify' || true
            readlink %s/fd/* | grep ^net: | sort -u | awk '{print "namespace", NR}'
            """
                .formatted(agent(host)));
    return Stream.<List<?>>of(
            kernel.lines().toList(),
            client.networks().networks(),
            client.endpoints().endpoints(),
            client.leases().leases(),
            client.services().services(),
            client.policies().policies())
        .flatMap(List::stream)
        .map(Object::toString)
        .toList();
  }

  /** Waits until the host has nothing that it did not have before. */
  void assertNothingLeft(int host, List<String> before) throws Exception {
    try {
      until("host " + host + " is clean", () -> before.containsAll(state(host)));
    } catch (AssertionError e) {
      assertThat(state(host)).as("host %d", host).isSubsetOf(before);
      throw e;
    }
  }
}
