package io.miniredis.server.tls;

import io.miniredis.server.config.type.FileErrors;
import io.miniredis.server.config.type.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A block of a PEM file (RFC 7468), with a key or certificate.
 *
 * @param type the label after BEGIN: {@code CERTIFICATE}
 * @param headers the headers of RFC 1421, in old encrypted keys
 */
record PemBlock(String type, Map<String, String> headers, byte[] bytes) {
  private static final String BEGIN = "-----BEGIN ";
  private static final String END = "-----END ";
  private static final String DASHES = "-----";

  /**
   * Reads all blocks of a file. Text around them is ignored.
   *
   * @throws IOException with the reason, without the file's name, if the file cannot be read or a
   *     block is damaged
   */
  static List<PemBlock> read(Path file) throws IOException {
    String text;
    try {
      text = new String(TextFile.read(file), StandardCharsets.ISO_8859_1);
    } catch (NoSuchFileException e) {
      throw new IOException("no such file", e);
    } catch (IOException e) {
      throw new IOException(FileErrors.reason(e), e);
    }
    List<PemBlock> blocks = new ArrayList<>();
    int begin = text.indexOf(BEGIN);
    while (begin >= 0) {
      int type = begin + BEGIN.length();
      int typeEnd = text.indexOf(DASHES, type);
      int end = text.indexOf(END, type);
      if (typeEnd < 0 || end < typeEnd) {
        throw new IOException("a PEM block has no end");
      }
      blocks.add(block(text.substring(type, typeEnd), text.substring(typeEnd + 5, end)));
      begin = text.indexOf(BEGIN, end);
    }
    return blocks;
  }

  private static PemBlock block(String type, String body) throws IOException {
    Map<String, String> headers = new HashMap<>();
    StringBuilder base64 = new StringBuilder();
    for (String line : body.split("\\R")) {
      int colon = line.indexOf(':');
      if (colon > 0) {
        headers.put(line.substring(0, colon).strip(), line.substring(colon + 1).strip());
      } else {
        base64.append(line.strip());
      }
    }
    try {
      return new PemBlock(type, headers, Base64.getDecoder().decode(base64.toString()));
    } catch (IllegalArgumentException e) {
      throw new IOException("a PEM block is damaged", e);
    }
  }
}
