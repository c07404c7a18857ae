package io.weft.overlay.dns;

import io.weft.overlay.records.EndpointRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** A name on a Weft network that can lead one Compose project's clients to another's container. */
public record SharedName(String name, String network, SortedSet<String> projects) {
  public static final String PROJECT_LABEL = "com.docker.compose.project";

  /** The names that several projects define on one network. */
  static List<SharedName> within(NetworkZone zone) {
    List<SharedName> found = new ArrayList<>();
    zone.index()
        .byName()
        .forEach((name, endpoints) -> {
          if (endpoints.size() > 1) {
            collect(zone, name, "", found);
          }
        });
    return found;
  }

  /** The names that hide another project's name on a network later in the order. */
  static List<SharedName> across(SearchOrder order) {
    List<SharedName> found = new ArrayList<>();
    List<NetworkZone> earlier = new ArrayList<>();
    for (SearchOrder.Entry entry : order.entries()) {
      for (NetworkZone zone : earlier) {
        entry.engineNames().forEach((name, project) -> collect(zone, name, project, found));
      }
      if (entry.zone() != null) {
        earlier.add(entry.zone());
      }
    }
    return found;
  }

  private static void collect(
      NetworkZone zone, String name, String hiddenProject, List<SharedName> found) {
    SortedSet<String> projects = new TreeSet<>(List.of(hiddenProject));
    for (EndpointRecord endpoint : zone.index().named(name)) {
      projects.add(endpoint.labels().getOrDefault(PROJECT_LABEL, ""));
    }
    projects.remove("");
    if (projects.size() > 1) {
      found.add(new SharedName(name, zone.network().name(), projects));
    }
  }
}
