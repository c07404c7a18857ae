package io.weft.node.cli.common;

import java.util.regex.Pattern;
import tools.jackson.dataformat.yaml.util.StringQuotingChecker;

/** Quotes strings that a YAML 1.1 or 1.2 parser would read as another type. */
final class YamlQuoting extends StringQuotingChecker.Default {
  private static final long serialVersionUID = 1;

  /**
   * Matches strings that YAML would read as another type. Jackson already quotes booleans and
   * nulls.
   */
  private static final Pattern TYPED =
      Pattern.compile(
          """
          [-+]? (?=[0-9.]) [0-9_:]*+ [.]? [0-9_]*+ (e[-+]?[0-9]+)?  # decimal or sexagesimal
          | [-+]? (0x[0-9a-f_]+ | 0[ob][0-9_]+ | [.]inf | [.]nan)
          | [0-9]{4}-[0-9]{1,2}-[0-9].*                             # timestamp
          | ~ | = | <<
          | (?s) .*[\\x85\\u2028\\u2029].*                          # line breaks only in YAML 1.1
          """,
          Pattern.COMMENTS | Pattern.CASE_INSENSITIVE);

  @Override
  public boolean needToQuoteName(String name) {
    return super.needToQuoteName(name) || TYPED.matcher(name).matches();
  }

  @Override
  public boolean needToQuoteValue(String value) {
    return super.needToQuoteValue(value) || TYPED.matcher(value).matches();
  }
}
