package io.miniredis.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miniredis.server.config.type.IpNetwork;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TrustedProxiesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          10.0.0.0/8  | 10.1.1.1  | 203.0.113.7                  | 203.0.113.7
          10.0.0.0/8  | 11.1.1.1  | 203.0.113.7                  | 11.1.1.1
          10.0.0.0/8  | 10.1.1.1  | 10.9.9.9, 203.0.113.7        | 203.0.113.7
          10.0.0.0/8  | 10.1.1.1  | 203.0.113.7, 10.2.2.2        | 203.0.113.7
          10.0.0.0/8  | 10.1.1.1  | 198.51.100.1;203.0.113.7:443 | 203.0.113.7
          10.0.0.0/8  | 10.1.1.1  | 203.0.113.7, localhost       | 10.1.1.1
          10.0.0.0/8  | 10.1.1.1  | 127.0.0.1                    | 10.1.1.1
          10.0.0.0/8  | 10.1.1.1  | ''                           | 10.1.1.1
          10.1.1.1    | 10.1.1.2  | 203.0.113.7                  | 10.1.1.2
          fd00::/8    | fd12::1   | [2001:db8::7]:443            | 2001:db8::7
          ::/0        | 10.1.1.1  | 203.0.113.7                  | 10.1.1.1
          """)
  void theBrowserIsTheLastAddressThatIsNoTrustedProxy(
      String trusted, String peer, String headers, String browser) {
    var proxies = new TrustedProxies(List.of(trusted));

    assertThat(proxies.browser(new InetSocketAddress(peer, 5000), List.of(headers.split(";"))))
        .isEqualTo(new InetSocketAddress(browser, 5000));
  }

  @ParameterizedTest
  @ValueSource(strings = {"proxy", "10.0.0", "10.0.0.256", "10.0.0.0/33", "10.0.0.0/", "a:b", "*"})
  void aSettingThatIsNoNetworkIsRefused(String text) {
    assertThatThrownBy(() -> IpNetwork.parse(text)).hasMessageContaining("10.0.0.0/8");
  }
}
