package io.weft.lab.acceptance;

import io.weft.node.api.ApiClient;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Resolves {@link AcceptanceLab} parameters to a shared lab of three hosts. Its users undo the
 * faults that they inject.
 */
final class SharedLab extends SharedCluster<AcceptanceLab> {
  /** Marks a test class that uses this cluster. The POM groups such classes by the tag. */
  @Retention(RetentionPolicy.RUNTIME)
  @Tag("shared-lab")
  @ExtendWith(SharedLab.class)
  @interface Use {}

  static final int HOSTS = 3;

  SharedLab() {
    super(AcceptanceLab.class);
  }

  @Override
  AcceptanceLab start() throws IOException {
    return AcceptanceLab.up(HOSTS);
  }

  @Override
  void reset(AcceptanceLab lab) throws Exception {
    ApiClient admin = lab.client(1);
    admin.services().services().forEach(service -> admin.removeService(service.name()));
    admin.policies().policies().forEach(policy -> admin.removePolicy(policy.name()));
    for (int host = 1; host <= HOSTS; host++) {
      HostCleanup.detachAll(lab.client(host));
    }
    AcceptanceLab.until(
        "the networks are removed",
        () -> {
          admin.networks().networks().forEach(network -> admin.removeNetwork(network.name()));
          return admin.networks().networks().isEmpty();
        });
    lab.untilAllAlive();
    for (int host = 1; host <= HOSTS; host++) {
      ApiClient client = lab.client(host);
      AcceptanceLab.until(
          "host " + host + " is healthy and has no network",
          () -> client.status().health().equals("ok") && client.networks().networks().isEmpty());
    }
  }
}
