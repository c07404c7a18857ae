package io.weft.overlay.input;

import static io.weft.overlay.input.YamlMistakes.invalid;

import io.weft.collect.Cancellation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.events.SequenceStartEvent;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.scanner.ScannerException;

/**
 * Builds a tree from SnakeYAML's events. Its own composer limits the number of aliases rather than
 * their expanded size, and allows cycles.
 */
final class YamlReader {
  private static final int MAX_DEPTH = 32;
  private static final int MAX_NODES = 500_000;

  /** The YAML node limit for a stream, sized for policy files that fill the registry. */
  private static final int MAX_STREAM_NODES = 1_500_000;

  /** Total size that aliases may add, counting one per node and one per character. */
  private static final int MAX_EXPANSION = 1_000_000;

  private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

  private record Anchor(YamlNode node, long size, int height) {}

  private final Parser parser;
  private final YamlMistakes mistakes;
  private final Map<String, Anchor> anchors = new HashMap<>();
  private final List<YamlDocument.Duplicate> duplicates = new ArrayList<>();
  private int maxNodes;
  private int nodes;
  private long size;
  private long expansion;

  /** The greatest depth reached inside the node being read. */
  private int deepest;

  private YamlReader(String text) {
    mistakes = new YamlMistakes(text);
    parser = new ParserImpl(new BoundedReader(text), BoundedReader.options());
  }

  static YamlDocument read(String text, boolean several) {
    try {
      return parse(text, several);
    } catch (MarkedYAMLException e) {
      throw new YamlMistakes(text).explain(e);
    } catch (ReaderException e) {
      // The exception's position is relative to the reader's buffer.
      int line = new YamlMistakes(text).lineAt(text.indexOf(e.getCodePoint()));
      throw invalid(
          line,
          "character U+%04X is not allowed; save the file as UTF-8 text"
              .formatted(e.getCodePoint()));
    } catch (YAMLException | IllegalArgumentException e) {
      throw invalid(1, String.valueOf(e.getMessage()));
    }
  }

  private static YamlDocument parse(String text, boolean several) {
    try {
      return new YamlReader(text).document(several);
    } catch (ScannerException e) {
      if (!text.contains("\t")) {
        throw e;
      }
      return new YamlReader(Tabs.replaceSeparators(text)).document(several);
    }
  }

  private YamlDocument document(boolean several) {
    maxNodes = several ? MAX_STREAM_NODES : MAX_NODES;
    List<YamlNode> roots = new ArrayList<>();
    YamlNode root = new YamlNode.Nothing(1);
    while (!parser.checkEvent(Event.ID.StreamEnd)) {
      if (parser.getEvent().is(Event.ID.DocumentStart)) {
        YamlNode next = node(0);
        root = roots.isEmpty() ? next : root;
        if (!(next instanceof YamlNode.Nothing)) {
          roots.add(next);
        }
        if (roots.size() > 1 && !several) {
          throw new InputException(
              next.line(), "found a second document; only one per file is allowed");
        }
      }
    }
    return new YamlDocument(
        several ? new YamlNode.Sequence(1, List.copyOf(roots)) : root, List.copyOf(duplicates));
  }

  private YamlNode node(int depth) {
    Cancellation.check();
    NodeEvent event = (NodeEvent) parser.getEvent();
    int line = event.getStartMark().getLine() + 1;
    if (++nodes > maxNodes) {
      throw new InputException(line, "the file has more than " + maxNodes + " values");
    }
    String anchor = event.getAnchor();
    if (event.is(Event.ID.Alias)) {
      return alias(anchor, event.getStartMark(), depth);
    }
    // A redefined anchor must not resolve to its earlier value from inside itself.
    anchors.remove(anchor);
    long sizeBefore = size++;
    int deepestBefore = deepest;
    deepest = checkDepth(depth, line);
    YamlNode node =
        switch (event) {
          case ScalarEvent scalar -> scalar(scalar, line);
          case SequenceStartEvent _ -> sequence(line, depth);
          default -> mapping(line, depth);
        };
    if (anchor != null) {
      anchors.putIfAbsent(anchor, new Anchor(node, size - sizeBefore, deepest - depth));
    }
    deepest = Math.max(deepest, deepestBefore);
    return node;
  }

  private static int checkDepth(int depth, int line) {
    if (depth > MAX_DEPTH) {
      throw new InputException(line, "nested more than " + MAX_DEPTH + " deep");
    }
    return depth;
  }

  private YamlNode alias(String name, Mark at, int depth) {
    int line = at.getLine() + 1;
    Anchor anchor = anchors.get(name);
    if (anchor == null) {
      throw new InputException(
          line,
          "alias *%1$s is undefined or recursive; define &%1$s before it, or %2$s"
              .formatted(name, mistakes.quote(at)));
    }
    size += anchor.size();
    expansion += anchor.size();
    if (expansion > MAX_EXPANSION) {
      throw new InputException(
          line, "aliases expand to more than " + MAX_EXPANSION + " characters; use fewer");
    }
    deepest = Math.max(deepest, checkDepth(depth + anchor.height(), line));
    return anchor.node() instanceof YamlNode.Scalar scalar
        ? new YamlNode.Scalar(line, scalar.text())
        : anchor.node();
  }

  private YamlNode scalar(ScalarEvent event, int line) {
    String text = event.getValue();
    size += text.length();
    boolean isNull =
        Tag.NULL.getValue().equals(event.getTag())
            || (event.getImplicit().canOmitTagInPlainScalar() && NULLS.contains(text));
    return isNull ? new YamlNode.Nothing(line, text) : new YamlNode.Scalar(line, text);
  }

  private YamlNode sequence(int line, int depth) {
    List<YamlNode> items = new ArrayList<>();
    while (!parser.checkEvent(Event.ID.SequenceEnd)) {
      items.add(node(depth + 1));
    }
    parser.getEvent();
    return new YamlNode.Sequence(line, List.copyOf(items));
  }

  private YamlNode mapping(int line, int depth) {
    List<YamlNode.Entry> entries = new ArrayList<>();
    List<YamlNode.Entry> merged = new ArrayList<>();
    Map<String, Integer> lines = new HashMap<>();
    while (!parser.checkEvent(Event.ID.MappingEnd)) {
      boolean plain = parser.peekEvent() instanceof ScalarEvent scalar && scalar.isPlain();
      Mark at = parser.peekEvent().getStartMark();
      YamlNode keyNode = node(depth + 1);
      String key = keyNode.literal().orElseThrow(() -> mistakes.collectionAsKey(at));
      YamlNode value = node(depth + 1);
      Integer first = lines.putIfAbsent(key, keyNode.line());
      if (first != null) {
        duplicates.add(new YamlDocument.Duplicate(keyNode.line(), key, first));
      }
      if (plain && key.equals("<<") && value.literal().isEmpty()) {
        merge(value, merged);
      } else {
        entries.add(new YamlNode.Entry(keyNode.line(), key, value));
      }
    }
    parser.getEvent();
    for (YamlNode.Entry entry : merged) {
      if (lines.putIfAbsent(entry.key(), entry.line()) == null) {
        entries.add(entry);
      }
    }
    return new YamlNode.Mapping(line, List.copyOf(entries));
  }

  private static void merge(YamlNode value, List<YamlNode.Entry> into) {
    switch (value) {
      case YamlNode.Mapping mapping -> into.addAll(mapping.entries());
      case YamlNode.Sequence list -> list.items().forEach(item -> merge(item, into));
      default -> throw invalid(value.line(), "'<<' takes a mapping or a list of mappings");
    }
  }
}
