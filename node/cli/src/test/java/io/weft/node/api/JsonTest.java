package io.weft.node.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.weft.node.api.view.NetworkCreation;
import io.weft.node.api.view.PolicyRuleView;
import io.weft.node.api.view.PolicyView;
import io.weft.node.api.view.TokenRequest;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JsonTest {
  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "null",
        "[]",
        "{\"name\":5}",
        "{\"name\":true}",
        "{\"name\":\"blue\",\"vni\":1.5}",
        "{\"name\":\"blue\",\"vni\":\"7\"}",
        "{\"name\":\"blue\",\"colour\":1}",
        "{\"name\":\"blue\"} {}",
        "{\"name\":"
      })
  void mistypedValuesAreRejectedAndNotCoerced(String body) {
    assertThatThrownBy(() -> Json.request(bytes(body), NetworkCreation.class))
        .isInstanceOfSatisfying(
            ApiException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.USAGE))
        .hasMessageContaining("request body")
        .message()
        .doesNotContain("io.weft", "java.", "Token", "Cannot", "instance");
  }

  @Test
  void aWrongBodyIsToldInTheWordsOfJson() {
    assertThat(told("{\"name\":\"blue\",\"vni\":\"7\"}")).endsWith("'vni' must be a whole number");
    assertThat(told("{\"vni\":99999999999}")).endsWith("'vni' cannot be read");
    assertThat(told("{\"name\":5}")).endsWith("'name' must be a text");
    assertThat(told("{\"colour\":1}"))
        .contains(
            "unknown key 'colour', expected one of dockerInterfaces, egressBandwidth, hostBlock");
    assertThat(told("{\"name\":\n oops")).contains("not JSON (line 2, column");
    assertThat(told("[]")).endsWith("a single object with no trailing data");
  }

  @Test
  void onlyAResponseMayOmitANumber() throws Exception {
    byte[] body = bytes("{\"uses\":2}");
    assertThatThrownBy(() -> Json.request(body, TokenRequest.class))
        .hasMessageEndingWith("'ttlMillis' must be a whole number");
    assertThat(Json.answer(body, TokenRequest.class).ttlMillis()).isZero();
  }

  private static String told(String body) {
    ApiException refused =
        catchThrowableOfType(
            ApiException.class, () -> Json.request(bytes(body), NetworkCreation.class));
    return refused.line();
  }

  @Test
  void aRightBodyIsRead() {
    assertThat(Json.request(bytes("{\"ttlMillis\":5000,\"uses\":2}"), TokenRequest.class))
        .isEqualTo(new TokenRequest(5000, 2, null, null));
  }

  @Test
  void jsonEscapesTerminalControlCharacters() {
    assertThat(Json.line(Map.of("name", "\u009b2J\u007f\u202e")))
        .doesNotContain("\u009b", "\u202e")
        .containsIgnoringCase("\\u009b2J");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"'from':null", "'cidr':null", "'ports':null", "'from':{'a':'b'},'from':{}"})
  void aPolicyAllowsNothingByANullOrARepeatedKey(String rule) {
    byte[] body = bytes(("{'allow':[{" + rule + "}]}").replace('\'', '"'));
    assertThatThrownBy(() -> Json.exactRequest(body, PolicyView.class))
        .hasMessageMatching(".*(null at /allow/0/|a duplicate key).*");
  }

  @Test
  void aPolicyIsReadAsTheClientWritesIt() {
    PolicyView policy =
        new PolicyView(
            "db",
            "blue",
            new TreeMap<>(),
            List.of(new PolicyRuleView(null, null, null, null)),
            null,
            null,
            null,
            null,
            null,
            null);
    assertThat(Json.exactRequest(Json.bytes(policy), PolicyView.class)).isEqualTo(policy);
  }
}
