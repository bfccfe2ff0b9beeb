package io.miniredis.server.cluster.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeAddressTest {
  @ParameterizedTest
  @ValueSource(strings = {"[::1]:7000", "[::1]:7000@17000", "::1:7000"})
  void anIpv6AddressIsTheSameNodeWithAndWithoutBrackets(String text) {
    assertThat(NodeAddress.parse(text)).hasToString("::1:7000@17000");
  }

  @ParameterizedTest
  @ValueSource(strings = {"[::1]", "[::1:7000", "::1]:7000", "[]:7000", "[a]:7000", "[[::1]]:7000"})
  void otherBracketsAreRefused(String text) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> NodeAddress.parse(text))
        .withMessage("Invalid node address specified: " + text);
  }
}
