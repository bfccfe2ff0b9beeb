package io.miniredis.server.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.miniredis.server.config.Config;
import io.miniredis.server.config.table.Settings;
import io.miniredis.server.config.type.IpNetwork;
import io.netty.pkitesting.CertificateBuilder;
import java.security.cert.X509Certificate;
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

  @ParameterizedTest
  @CsvSource({
    // dialed,        the peer's name, own name
    "db.example.com,  db.example.com,  replica,         true",
    "DB.example.com., db.example.com,  replica,         true",
    "db.example.com,  *.example.com,   replica,         true",
    "10.0.0.1,        10.0.0.1,        replica,         true",
    "[2001:db8:0::1], 2001:db8::1,     replica,         true",
    "10.0.0.1,        redis,           redis,           true",
    "10.0.0.1,        *.redis.svc,     *.redis.svc,     true",
    "10.0.0.1,        billing,         redis,           false",
    "10.0.0.1,        10.0.0.2,        redis,           false",
    "10.0.0.1,        *.0.0.1,         redis,           false",
    "10.0.0.1,        pay.example.com, *.example.com,   false",
    "db.example.com,  pay.example.com, app.example.com, false"
  })
  void byDefaultTheDialedHostOrAnOwnNameMatches(
      String host, String peer, String own, boolean matches) throws Exception {
    assertThat(ExpectedPeerNames.acceptByDefault(certificate(peer), host, certificate(own)))
        .isEqualTo(matches);
  }

  private static X509Certificate certificate(String name) throws Exception {
    CertificateBuilder builder =
        new CertificateBuilder().ecp256().subject("O=Tests").setIsCertificateAuthority(true);
    if (IpNetwork.address(name) != null) {
      builder.addSanIpAddress(name);
    } else {
      builder.subject("CN=" + name);
    }
    return builder.buildSelfSigned().getCertificate();
  }
}
