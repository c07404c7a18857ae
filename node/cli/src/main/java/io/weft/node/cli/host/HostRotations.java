package io.weft.node.cli.host;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.view.MemberView;
import io.weft.node.api.view.PendingRotationsView;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.cli.common.RotationWait;
import java.util.stream.Collectors;

/**
 * Waits for the rotation of the keys that a host knew.
 *
 * @param change "removed", "revoked" or "demoted"
 * @param formerCa its fingerprint before the change, since a rotation can end before the first poll
 */
record HostRotations(
    ApiClient client, RotationWait rotation, OutputOption output, String change, String formerCa) {
  /** Records the current CA. Call this before the host is revoked or demoted. */
  HostRotations(ApiClient client, RotationWait rotation, OutputOption output, String change) {
    this(client, rotation, output, change, client.keys().ca().fingerprint());
  }

  /** Whether the CA is being rotated, or has been since the change. */
  boolean rotatesCa() {
    return pending().ca() || !client.keys().ca().fingerprint().equals(formerCa);
  }

  boolean rotatesAny() {
    return pending().gossip() || rotatesCa();
  }

  /** Waits for the rotations, and returns the text to print. */
  String await(String id) throws InterruptedException {
    if (rotation.isOff()) {
      return "keys are being rotated; check progress with 'weft keys'";
    }
    try {
      return pollRotations(id);
    } catch (ApiException e) { // the change itself has succeeded
      output.note(e.line());
      return "keys have not been rotated yet";
    }
  }

  private String pollRotations(String id) throws InterruptedException {
    boolean ca = rotatesCa();
    PendingRotationsView pending = pending();
    if (!ca) { // a CA rotation invalidates all tokens
      client.tokens().tokens().stream()
          .filter(token -> token.state().equals("valid") && token.usedBy().contains(id))
          .forEach(token ->
              output.note(
                  "the host's join token is still valid: run 'weft token revoke %s'"
                      .formatted(token.id())));
    }
    while (pending.gossip() || (pending.ca() && pending.blocker() == null)) {
      rotation.pause("the host is " + change + ", but its keys are still in use");
      pending = pending();
    }
    if (pending.ca()) {
      output.note("the CA rotation is postponed: " + pending.blocker());
    }
    return ca && !pending.ca()
        ? "rotated the CA and the gossip key; earlier tokens are invalid"
            + "\nhosts with a new certificate (revoke any that you do not know): "
            + client.members().members().stream()
                .filter(m -> !m.id().equals(id) && !m.state().equals("left"))
                .map(MemberView::name)
                .sorted()
                .collect(Collectors.joining(", "))
        : "rotated the gossip key";
  }

  private PendingRotationsView pending() {
    return client.get("/v1/keys/pending", PendingRotationsView.class);
  }
}
