package io.weft.node.resource.manifests;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.api.ApiException;
import io.weft.node.resource.manifests.ManifestGenerator.Item;
import io.weft.overlay.format.ManifestException;
import io.weft.overlay.format.ManifestWriter;
import io.weft.overlay.manifest.Inventory;
import io.weft.overlay.registry.ResourceId;
import io.weft.testing.Tries;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * A manifest is the whole truth: after any edit, the cluster is like a new one that was built from
 * the edited file, or the output names each key that differs.
 */
final class ManifestPropertyTest {
  /** The manifests whose every key is edited. More follow for the keys that none of them has. */
  private static final int SEEDS = Integer.getInteger("weft.manifestSeeds", Tries.of(43));

  /** A manifest before any edit, with the cluster that it builds. */
  private record Original(String text, ManifestRig cluster, String export) {
    static Original of(String text) {
      ManifestRig cluster = build(text).orElseThrow();
      return new Original(text, cluster, cluster.export());
    }
  }

  @Test
  void everyEditTakesEffectOrIsRefused() throws Exception {
    List<String> keys = new ManifestGenerator(0).keys();
    Set<String> edited = new HashSet<>();
    for (long seed = 0; seed < SEEDS || (seed < 200 && !edited.containsAll(keys)); seed++) {
      ManifestGenerator generator = new ManifestGenerator(seed);
      if (seed >= SEEDS) {
        keys.stream().filter(key -> !edited.contains(key)).findFirst().ifPresent(generator::favor);
      }
      Item manifest = generator.manifest(text -> build(text).isPresent());
      Original original = Original.of(manifest.toString());
      for (Item item : manifest.all().skip(1).toList()) {
        for (String key : List.copyOf(item.values().keySet())) {
          if (!edited.add(item.definition() + "." + key) && seed >= SEEDS) {
            continue;
          }
          Object value = item.values().remove(key);
          checkEdit(generator, original, manifest, item, key);
          item.values().put(key, generator.value(item, key));
          if (!String.valueOf(item.values().get(key)).equals(String.valueOf(value))) {
            checkEdit(generator, original, manifest, item, key);
          }
          item.values().put(key, value);
        }
      }
      if (seed < SEEDS) {
        checkExport(original.text());
        checkDeletedResources(original, manifest);
      }
    }
    assertThat(edited).containsAll(keys);
  }

  private static void checkExport(String text) throws Exception {
    ManifestRig cluster = build(text).orElseThrow();
    String exported = cluster.export();
    for (String same : List.of(text, exported)) {
      assertThat(cluster.apply(same)).as(same).isEmpty();
      assertThat(cluster.warnings("default", same)).as(same).doesNotContain("--prune");
    }
    assertThat(build(exported).orElseThrow().export()).as(text).isEqualTo(exported);
  }

  private static void checkEdit(
      ManifestGenerator generator, Original original, Item manifest, Item item, String key)
      throws Exception {
    String text = manifest.toString();
    String story =
        "%s.%s, from%n%s%nto%n%s%n".formatted(item.definition(), key, original.text(), text);
    ManifestRig fresh = build(text).orElse(null);
    if (fresh == null) {
      return; // refused with an error
    }
    ManifestRig cluster = original.cluster().copy();
    // These two only restate what the registry may hold anyway.
    if (!key.equals("egressOnly") && !key.equals("ip")) {
      assertThat(fresh.export()).as("ignored: " + story).isNotEqualTo(original.export());
    }
    try {
      cluster.apply(text);
    } catch (ManifestException refused) {
      if (!generator.isRequired(item.definition(), key)) {
        assertThat(refused.getMessage()).as(story).contains(key);
      }
      return;
    }
    assertThat(differingKeys(cluster, fresh, manifest)).as(story).isEmpty();
  }

  private static void checkDeletedResources(Original original, Item manifest) throws Exception {
    for (String section : List.copyOf(manifest.values().keySet())) {
      List<Item> all = ManifestGenerator.items(manifest.values().get(section));
      manifest.values().put(section, all.stream().skip(1).toList());
      ManifestRig fresh = build(manifest.toString()).orElse(null);
      if (fresh != null) {
        ManifestRig cluster = original.cluster().copy();
        Set<ResourceId> deleted = new TreeSet<>(cluster.registry.owners().keySet());
        deleted.removeAll(fresh.registry.owners().keySet());
        cluster.prune = false;
        String output = cluster.warnings("default", manifest.toString());
        deleted.forEach(id -> assertThat(output).contains(id.toString(), "--prune removes"));
        cluster.prune = true;
        cluster.apply(manifest.toString());
        assertThat(differingKeys(cluster, fresh, manifest)).as(original.text()).isEmpty();
      }
      manifest.values().put(section, all);
    }
  }

  /** The keys in which two clusters differ, apart from the addresses that they chose themselves. */
  private static Set<String> differingKeys(ManifestRig one, ManifestRig other, Item manifest) {
    var ours = Inventory.of(one.registry, Map.of()).resources();
    var theirs = Inventory.of(other.registry, Map.of()).resources();
    assertThat(ours.keySet()).as(manifest::toString).isEqualTo(theirs.keySet());
    Set<String> keys = new TreeSet<>();
    for (ResourceId id : ours.keySet()) {
      List<String> a = ManifestWriter.item(ours.get(id)).lines().toList();
      List<String> b = ManifestWriter.item(theirs.get(id)).lines().toList();
      List<String> lines = new ArrayList<>(a);
      lines.addAll(b);
      lines.removeIf(line -> a.contains(line) && b.contains(line));
      lines.removeIf(line -> isChosen(line, id, manifest));
      lines.forEach(line -> keys.add(line.split(":", 2)[0]));
    }
    return keys;
  }

  /** A service address that the file omits, or a subnet from the pool, which no sample is in. */
  private static boolean isChosen(String line, ResourceId id, Item manifest) {
    return line.matches("subnet: \"?10\\.3[2-9]\\..*")
        || (line.startsWith("ip: ")
            && manifest
                .all()
                .filter(item -> id.name().equals(item.values().get("name")))
                .noneMatch(item -> item.values().containsKey("ip")));
  }

  /** A new cluster with this manifest; empty if it is refused. */
  private static Optional<ManifestRig> build(String text) {
    ManifestRig cluster = new ManifestRig();
    try {
      cluster.emptyCluster();
      cluster.apply(text);
      return Optional.of(cluster);
    } catch (ApiException | ManifestException _) {
      return Optional.empty();
    } catch (Exception e) {
      throw new AssertionError(text, e);
    }
  }
}
