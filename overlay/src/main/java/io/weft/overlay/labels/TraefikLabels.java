package io.weft.overlay.labels;

import io.weft.overlay.records.LabelGroup;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decodes one container's {@code traefik.*} labels. Invalid ones throw {@link
 * IllegalArgumentException}.
 */
final class TraefikLabels {
  private static final String WORD = "[ -~\\xa1-\\x{1fff}\\x{3001}-\\x{d7ff}&&[^.\\[\\]\"\\\\]]+";
  private static final Pattern KEY =
      Pattern.compile("(\\w+)\\.(\\w+)\\.(%1$s)((?:\\.%1$s(?:\\[[0-9]+])?)+)".formatted(WORD));
  private static final Pattern SETTING =
      Pattern.compile(
          "(?i)enable|docker\\.(network|lbswarm|allownonrunning)|weft\\.(workers|state)");

  /** The labels that Traefik decodes. It skips all others. */
  private static final Pattern DECODED =
      Pattern.compile("(?is)(http|tcp|udp|tls\\.stores\\.default|enable|docker\\.|weft\\.).*");

  /** Traefik knows these options, but takes them only from other providers. */
  private static final Pattern FILE_ONLY =
      Pattern.compile(
          "(?i)(http|tcp)\\.serverstransports\\..+|http\\.routers\\.[^.]+\\.parentrefs"
              + "|(http|tcp|udp)\\.services\\.[^.]+\\.(weighted|mirroring|failover|highestrandomweight)\\..+"
              + "|tls\\.stores\\.default\\.defaultcertificate\\..+");

  /** Each object's options, by dotted path. */
  final Map<TraefikName, SortedMap<String, Object>> objects = new LinkedHashMap<>();

  /** The labels that have no effect in Traefik either. */
  final List<String> ignored = new ArrayList<>();

  private final SortedMap<String, String> labels = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private final Map<String, String> spellings = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  TraefikLabels(Labelled source) {
    source.read(LabelGroup.TRAEFIK).forEach((key, value) -> labels.put(respell(key), value));
    for (String key : LabelGroup.TRAEFIK.of(source.endpoint().labels()).keySet()) {
      if (!key.startsWith(LabelGroup.TRAEFIK.prefix())) {
        throw new IllegalArgumentException(key + " must start with lowercase 'traefik.'");
      }
    }
    labels.forEach((key, value) -> {
      if (!DECODED.matcher(key).matches()) {
        ignored.add("traefik." + key);
      } else if (!SETTING.matcher(key).matches()) {
        add(key, value);
      }
    });
  }

  boolean flag(String key) {
    return TraefikType.flag("traefik." + key, labels.getOrDefault(key, "false"));
  }

  /** Within a container, names that differ only in case are one; the first spelling wins. */
  private String respell(String key) {
    int dot = key.lastIndexOf('.');
    String spelling = dot < 0 ? key : respell(key.substring(0, dot)) + key.substring(dot);
    return spellings.computeIfAbsent(key, _ -> spelling);
  }

  private void add(String key, String text) {
    Matcher parts = KEY.matcher(key);
    if (!parts.matches()) {
      requireChildren(key);
      return;
    }
    TraefikName name =
        new TraefikName(
            parts.group(1).toLowerCase(Locale.ROOT),
            parts.group(2).toLowerCase(Locale.ROOT),
            parts.group(3));
    if (FILE_ONLY.matcher(key).matches()) {
      ignored.add("traefik." + key);
      if (name.isService() || name.isRouter()) {
        objects.putIfAbsent(name, new TreeMap<>());
      }
      return;
    }
    TraefikOptions.find(name, parts.group(4).substring(1))
        .ifPresentOrElse(
            option ->
                set(name, option.getKey(), option.getValue().type().parse("traefik." + key, text)),
            () -> requireChildren(key));
  }

  /**
   * Sets an option, unless its section is disabled. Labels are sorted, so a section precedes its
   * options.
   */
  private void set(TraefikName name, String path, Object value) {
    Map<String, Object> options = objects.computeIfAbsent(name, _ -> new TreeMap<>());
    if (options.entrySet().stream()
        .anyMatch(section ->
            section.getValue().equals(false) && path.startsWith(section.getKey() + "."))) {
      ignored.add(name + "." + path);
    } else {
      options.put(path, value);
    }
  }

  /**
   * Rejects an unknown key unless other labels are nested under it. Traefik tolerates {@code
   * headers=true} next to {@code headers.framedeny=true}.
   */
  private void requireChildren(String key) {
    if (labels.subMap(key + ".", key + "/").isEmpty()) {
      throw new IllegalArgumentException(
          "traefik.%s is not a supported label; check its spelling, or use Traefik's file provider"
              .formatted(key));
    }
  }
}
