package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.api.view.LeaseView;
import io.weft.node.api.view.NetworkCreation;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.RegistryChangesView;
import io.weft.node.api.view.RegistryEntryView;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Who follows the registry's changes has what the registry has, whichever agent is asked. */
@Tag("netns")
@Tag("slow")
final class RegistryChangesTest {
  private static AcceptanceLab lab;

  private final SortedMap<String, NetworkView> networks = new TreeMap<>();
  private final SortedMap<String, LeaseView> leases = new TreeMap<>();
  private final List<Long> indexes = new ArrayList<>();
  private int resets;
  private long known;

  @BeforeAll
  static void build() throws Exception {
    lab = AcceptanceLab.up(2);
    lab.untilAllAlive();
  }

  @AfterAll
  static void remove() throws Exception {
    if (lab != null) {
      lab.close();
    }
  }

  private void take(RegistryEntryView entry) {
    indexes.add(entry.index());
    if (entry.reset()) {
      resets++;
      networks.clear();
      leases.clear();
    }
    entry
        .changes()
        .forEach(change -> {
          if (change.network() != null) {
            networks.put(change.id(), change.network());
          } else if (change.lease() != null) {
            leases.put(change.id(), change.lease());
          } else if (change.host() == null) {
            SortedMap<String, ?> kind = change.kind().equals("network") ? networks : leases;
            assertThat(kind.remove(change.id())).as(change.id()).isNotNull();
          }
        });
  }

  /** Follows one host until it has told of a network that is there or, with false, gone. */
  private void follow(int host, String name, boolean there) {
    while (networks.values().stream().anyMatch(n -> n.name().equals(name)) != there) {
      RegistryChangesView changes = lab.client(host).registryChanges(known, 60);
      assertThat(changes.entries()).as("nothing came for a minute").isNotEmpty();
      changes.entries().forEach(this::take);
      known = changes.index();
    }
  }

  private static void create(int host, String name) {
    lab.client(host).createNetwork(NetworkCreation.overlay(name, null, null));
  }

  @Test
  void nothingIsMissedAndNothingComesTwice() throws Exception {
    create(1, "blue");
    follow(2, "blue", true);
    assertThat(resets).as("the first answer is all that there is").isEqualTo(1);
    create(2, "green");
    lab.client(1).removeNetwork("blue");
    follow(1, "green", true);
    follow(1, "blue", false);
    assertThat(resets).as("another agent goes on where the first one ended").isEqualTo(1);
    lab.attach(2, "green", "web");
    lab.lab().kill(2);
    create(1, "red");
    lab.lab().start(2);
    follow(2, "red", true);
    assertThat(indexes).isSorted().doesNotHaveDuplicates();
    assertThat(networks.values())
        .containsExactlyInAnyOrderElementsOf(lab.client(1).networks().networks());
    assertThat(leases.values())
        .containsExactlyInAnyOrderElementsOf(lab.client(1).leases().leases());
  }
}
