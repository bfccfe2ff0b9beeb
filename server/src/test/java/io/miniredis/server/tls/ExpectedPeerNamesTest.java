package io.miniredis.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.netty.pkitesting.CertificateBuilder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExpectedPeerNamesTest {
  @ParameterizedTest
  @CsvSource({
    "db.example.com,          other,          db.example.com,    true",
    "DB.example.com,          other,          db.EXAMPLE.com,    true",
    "a.example  b.example,    other,          x.example b.example, true",
    "db.example.com,          db.example.com, '',                true",
    "db.example.com,          db.example.com, app.example.com,   false",
    "db.example.com,          other,          db.example.com.evil, false",
    "db.example.com,          *.example.com,  '',                true",
    "a.db.example.com,        *.example.com,  '',                false",
    "example.com,             *.example.com,  '',                false",
    "db1.example.com,         db*.example.com, '',               false",
    "example.com,             *.com,          '',                false",
    "*.example.com,           other,          db.example.com,    false",
    ".example.com,            other,          a.db.example.com,  true",
    ".example.com,            other,          example.com,       false",
    ".example.com,            other,          badexample.com,    false"
  })
  void namesMatchAsInOpenSsl(String expected, String commonName, String dnsNames, boolean matches)
      throws Exception {
    CertificateBuilder builder =
        new CertificateBuilder()
            .ecp256()
            .subject("CN=" + commonName)
            .setIsCertificateAuthority(true);
    for (String name : dnsNames.isEmpty() ? new String[0] : dnsNames.split(" ", -1)) {
      builder.addSanDnsName(name);
    }
    Config config = new Config();
    config.put(Settings.TLS_EXPECTED_PEER_NAME, expected);

    assertThat(new ExpectedPeerNames(config).accept(builder.buildSelfSigned().getCertificate()))
        .isEqualTo(matches);
  }
}
