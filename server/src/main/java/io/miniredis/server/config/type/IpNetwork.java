package io.miniredis.server.config.type;

import io.miniredis.server.settings.ConfigException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A range of IP addresses in CIDR notation, such as {@code 10.0.0.0/8}, or a single address.
 *
 * @param bits the length of the prefix
 */
public record IpNetwork(InetAddress base, int bits) {
  private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
  private static final Pattern IPV4 = Pattern.compile("(" + OCTET + "\\.){3}" + OCTET);
  private static final Pattern IPV6 = Pattern.compile("[0-9a-fA-F]*:[0-9a-fA-F:.]+");

  /**
   * Parses a network.
   *
   * @throws ConfigException if the text is none
   */
  public static IpNetwork parse(String text) {
    String[] parts = text.split("/", 2);
    InetAddress base = address(parts[0]);
    if (base != null && (parts.length == 1 || parts[1].matches("\\d{1,3}"))) {
      int all = base.getAddress().length * Byte.SIZE;
      int bits = parts.length == 1 ? all : Integer.parseInt(parts[1]);
      if (bits <= all) {
        return new IpNetwork(base, bits);
      }
    }
    throw new ConfigException(
        "'" + text + "' is neither an IP address nor a network such as 10.0.0.0/8");
  }

  /** Returns the words of a setting, if each is a network. */
  public static List<String> validate(List<String> words) {
    words.forEach(IpNetwork::parse);
    return words;
  }

  /** Parses an address without a DNS lookup; null if the text is not an address. */
  public static @Nullable InetAddress address(String text) {
    try {
      if (IPV4.matcher(text).matches()) {
        return InetAddress.getByName(text);
      }
      return IPV6.matcher(text).matches() ? InetAddress.getByName("[" + text + "]") : null;
    } catch (UnknownHostException e) {
      return null;
    }
  }

  public boolean contains(InetAddress address) {
    return address.getAddress().length == base.getAddress().length
        && prefix(address).equals(prefix(base));
  }

  private BigInteger prefix(InetAddress address) {
    byte[] bytes = address.getAddress();
    return new BigInteger(1, bytes).shiftRight(bytes.length * Byte.SIZE - bits);
  }
}
