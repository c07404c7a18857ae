package io.weft.overlay.format;

import io.weft.overlay.input.Fields;
import io.weft.overlay.input.InputException;
import io.weft.overlay.input.YamlNode;
import io.weft.overlay.registry.Assertion;
import io.weft.overlay.registry.PolicyPeer;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** Reads and writes the list under a policy's key {@code tests}. */
final class AssertionFormat {
  private AssertionFormat() {}

  /** Throws {@link InputException}. */
  static List<Assertion> read(YamlNode node) {
    if (!(node instanceof YamlNode.Sequence list)) {
      throw new InputException(
          node.line(),
          "'tests' must be a list like [{from: {app: web}, to: {app: db}, allow: [tcp/5432]}]");
    }
    return InputException.flatMapAll(
        list.items(), item -> List.of(Fields.located(item, AssertionFormat::test)));
  }

  private static Assertion test(YamlNode node) {
    Fields test = new Fields(node, "a test", "from", "to", "allow", "deny");
    Function<YamlNode, PortRange> port = text -> PortRange.parse(Fields.text(text));
    return new Assertion(
        end(test.require("from")),
        end(test.require("to")),
        test.list("allow", port),
        test.list("deny", port));
  }

  private static String end(YamlNode node) {
    if (node instanceof YamlNode.Scalar word) {
      return word.text();
    }
    SortedMap<String, String> labels = new TreeMap<>();
    new Fields(node, "a test's end")
        .entries()
        .forEach(label -> labels.put(label.key(), Fields.text(label.value())));
    return Assertion.endOf(labels)
        .orElseThrow(() ->
            new InputException(
                node.line(), "a test's labels cannot contain a comma; use other labels"));
  }

  static String write(Assertion test) {
    List<String> keys = new ArrayList<>();
    keys.add("from: " + end(test.from()));
    keys.add("to: " + end(test.to()));
    PolicyWriter.addList(keys, "allow", test.allow());
    PolicyWriter.addList(keys, "deny", test.deny());
    return "{" + String.join(", ", keys) + "}";
  }

  private static String end(String text) {
    return Assertion.end(text).getFirst() instanceof PolicyPeer.Endpoints endpoints
        ? PolicyWriter.selector(endpoints.selector())
        : NetworkPolicyWriter.scalar(text);
  }
}
