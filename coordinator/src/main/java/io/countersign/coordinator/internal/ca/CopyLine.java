package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One certificate or chain in a device's file of copies: its Base64, a space and its name. The name
 * comes last, so that a partly written line names no entry.
 *
 * @param name {@code TYPE-NAME.} for a certificate, and {@code chain-TIME-HASH.} for a chain
 */
record CopyLine(String name, Octets value) {
  private static final Pattern CERTIFICATE =
      Pattern.compile("(x509|ssh)-" + CaStorage.NAME + "\\.");
  private static final Pattern CHAIN = Pattern.compile("chain-[0-9]{18}-[0-9a-f]{64}\\.");

  /**
   * Returns the name of a certificate's line. It is interned, because the comparisons with all
   * devices hold the same names.
   */
  static String nameOf(CertificateType type, String entry) {
    return (type.label() + "-" + entry + ".").intern();
  }

  static CopyLine ofChain(long time, Octets chain) {
    return new CopyLine(
        String.format(Locale.ROOT, "chain-%018d-%s.", time, chain.sha256().hex()), chain);
  }

  static boolean isCertificate(String name) {
    return CERTIFICATE.matcher(name).matches();
  }

  static boolean isChain(String name) {
    return CHAIN.matcher(name).matches();
  }

  static CertificateType typeOf(String name) {
    return name.startsWith("ssh-") ? CertificateType.SSH : CertificateType.X509;
  }

  static String entryOf(String name) {
    return name.substring(name.indexOf('-') + 1, name.length() - 1);
  }

  /** Returns the type and the serial number, as commands take it. */
  static String shown(String name) {
    String entry = entryOf(name);
    boolean decimal = typeOf(name) == CertificateType.SSH && entry.matches("[0-9a-f]+");
    return typeOf(name).label() + " " + (decimal ? new BigInteger(entry, 16).toString() : entry);
  }

  /** Returns when a chain was stored. */
  long time() {
    return Long.parseLong(name.substring(name.indexOf('-') + 1, name.lastIndexOf('-')));
  }

  static Optional<CopyLine> parse(String line) {
    int space = line.indexOf(' ');
    try {
      return space < 0
          ? Optional.empty()
          : Optional.of(
              new CopyLine(
                  line.substring(space + 1),
                  Octets.of(Base64.getDecoder().decode(line.substring(0, space)))));
    } catch (IllegalArgumentException damaged) {
      return Optional.empty();
    }
  }

  /**
   * Returns the text to append. It begins with a line feed, which ends any partly written line
   * before it.
   */
  String text() {
    return "\n" + Base64.getEncoder().encodeToString(value.toByteArray()) + " " + name + "\n";
  }
}
