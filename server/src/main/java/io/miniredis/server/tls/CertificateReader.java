package io.miniredis.server.tls;

import io.miniredis.server.config.type.FileErrors;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/** Reads X.509 certificates in PEM. */
final class CertificateReader {
  private CertificateReader() {}

  /**
   * Reads all certificates of a file, in order.
   *
   * @throws IOException with the reason, if there is none or one is damaged
   */
  static List<X509Certificate> ofFile(Path file) throws IOException {
    List<X509Certificate> found = read(file);
    if (found.isEmpty()) {
      throw new IOException("it contains no PEM certificate");
    }
    return found;
  }

  /**
   * Reads the certificates of all files in a directory. Files without one are skipped.
   *
   * @throws IOException with the reason, if there is none at all
   */
  static List<X509Certificate> ofDirectory(Path directory) throws IOException {
    List<X509Certificate> found = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, Files::isRegularFile)) {
      for (Path file : files) {
        found.addAll(read(file));
      }
    } catch (NoSuchFileException | NotDirectoryException e) {
      throw new IOException("no such directory", e);
    } catch (AccessDeniedException e) {
      throw new IOException(FileErrors.reason(e), e);
    }
    if (found.isEmpty()) {
      throw new IOException("no file in it contains a PEM certificate");
    }
    return found;
  }

  private static List<X509Certificate> read(Path file) throws IOException {
    List<X509Certificate> found = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (PemBlock block : PemBlock.read(file)) {
        if (block.type().equals("CERTIFICATE") || block.type().equals("TRUSTED CERTIFICATE")) {
          var in = new ByteArrayInputStream(block.bytes());
          found.add((X509Certificate) factory.generateCertificate(in));
        }
      }
    } catch (CertificateException e) {
      throw new IOException("a certificate in it is damaged", e);
    }
    return found;
  }
}
