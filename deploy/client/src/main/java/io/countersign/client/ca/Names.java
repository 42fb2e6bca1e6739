package io.countersign.client.ca;

import io.countersign.client.ca.internal.NameText;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.x509.IpAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.GeneralName;

/** Parses and checks the names in a certificate. A bad one is an IllegalArgumentException. */
final class Names {
  private static final String LABEL = "[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?";
  private static final Pattern HOST =
      Pattern.compile("(?:" + LABEL + "\\.)*(?![0-9]+$)" + LABEL, Pattern.CASE_INSENSITIVE);
  private static final Pattern MAILBOX = Pattern.compile("[A-Za-z0-9.!#$%&'*+/=?^_`{|}~-]{1,64}");
  private static final int MAX_HOST = 253;
  private static final int MAX_COMMON_NAME = 64;
  private static final int MAX_URI = 2048;

  private Names() {}

  /** Parses a distinguished name in the form of RFC 4514, the most specific part first. */
  static X500Name subject(String text) {
    X500Name name;
    try {
      name = X500Name.getInstance(new X500Principal(text.strip()).getEncoded());
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "'%s' is not a distinguished name: write it as 'CN=Example CA,O=Example,C=DE'"
              .formatted(Name.printable(text)),
          e);
    }
    requireWellFormed(name);
    return name;
  }

  static void requireWellFormed(X500Name subject) {
    for (RDN part : subject.getRDNs()) {
      for (AttributeTypeAndValue attribute : part.getTypesAndValues()) {
        String problem = problem(attribute);
        if (!problem.isEmpty()) {
          throw new IllegalArgumentException(
              "the subject '%s' is malformed: %s"
                  .formatted(Name.printable(text(subject)), problem));
        }
      }
    }
  }

  private static String problem(AttributeTypeAndValue attribute) {
    if (!(attribute.getValue() instanceof ASN1String string) || string.getString().isBlank()) {
      return "a part of it has no text";
    }
    String value = string.getString();
    if (value.codePoints().anyMatch(Name::isControl)) {
      return "it has a control character";
    }
    if (attribute.getType().equals(BCStyle.C) && !value.matches("[A-Z]{2}")) {
      return "a country is two capital letters";
    }
    boolean tooLong = value.codePointCount(0, value.length()) > MAX_COMMON_NAME;
    return attribute.getType().equals(BCStyle.CN) && tooLong
        ? "a common name has at most 64 characters"
        : "";
  }

  static String text(X500Name name) {
    try {
      return NameText.of(new X500Principal(name.getEncoded()));
    } catch (IOException | IllegalArgumentException e) {
      return name.toString();
    }
  }

  static List<String> commonNames(X500Name subject) {
    List<String> found = new ArrayList<>();
    for (RDN part : subject.getRDNs()) {
      for (AttributeTypeAndValue attribute : part.getTypesAndValues()) {
        if (attribute.getType().equals(BCStyle.CN)
            && attribute.getValue() instanceof ASN1String s) {
          found.add(s.getString());
        }
      }
    }
    return found;
  }

  /** Parses {@code DNS:}, {@code IP:}, {@code email:} or {@code URI:} and a value. */
  static GeneralName alternative(String text) {
    int colon = text.indexOf(':');
    String value = text.substring(colon + 1).strip();
    return switch (text.substring(0, Math.max(colon, 0)).strip().toLowerCase(Locale.ROOT)) {
      case "dns" -> {
        require(
            isDnsName(value),
            value,
            "a DNS name: use letters, digits and hyphens, xn-- for other scripts, and * only as in"
                + " *.example.com");
        yield new GeneralName(GeneralName.dNSName, value.toLowerCase(Locale.ROOT));
      }
      case "ip" -> {
        require(IpAddresses.isValid(value), value, "an IP address");
        yield new GeneralName(GeneralName.iPAddress, value);
      }
      case "email" -> {
        int at = value.indexOf('@');
        require(
            at > 0
                && MAILBOX.matcher(value.substring(0, at)).matches()
                && isHost(value.substring(at + 1)),
            value,
            "an e-mail address");
        yield new GeneralName(GeneralName.rfc822Name, value);
      }
      case "uri" -> uri(value);
      default ->
          throw new IllegalArgumentException(
              "the name '%s' must begin with DNS:, IP:, email: or URI:"
                  .formatted(Name.printable(text)));
    };
  }

  /** Returns the form that {@link #alternative} reads, without checking the value. */
  static String text(GeneralName name) {
    return switch (name.getTagNo()) {
      case GeneralName.dNSName -> "DNS:" + name.getName();
      case GeneralName.rfc822Name -> "email:" + name.getName();
      case GeneralName.uniformResourceIdentifier -> "URI:" + name.getName();
      case GeneralName.iPAddress -> "IP:" + address(ASN1OctetString.getInstance(name.getName()));
      default -> "GeneralName[" + name.getTagNo() + "]";
    };
  }

  private static String address(ASN1OctetString octets) {
    try {
      return InetAddress.getByAddress(octets.getOctets()).getHostAddress();
    } catch (IOException wrongLength) {
      return octets.toString();
    }
  }

  static GeneralName uri(String text) {
    boolean valid;
    try {
      URI uri = new URI(text);
      valid = uri.isAbsolute() && uri.toASCIIString().equals(text) && text.length() <= MAX_URI;
    } catch (URISyntaxException e) {
      valid = false;
    }
    require(valid, text, "an absolute URI in ASCII, such as http://pki.example.com/ca.crl");
    return new GeneralName(GeneralName.uniformResourceIdentifier, text);
  }

  static GeneralName domain(String text) {
    require(isHost(text), text, "a domain, such as example.com");
    return new GeneralName(GeneralName.dNSName, text.toLowerCase(Locale.ROOT));
  }

  static boolean isDnsName(String text) {
    return text.startsWith("*.")
        ? text.indexOf('.', 2) > 0 && isHost(text.substring(2))
        : isHost(text);
  }

  private static boolean isHost(String text) {
    return text.length() <= MAX_HOST && HOST.matcher(text).matches();
  }

  private static void require(boolean valid, String value, String what) {
    if (!valid) {
      throw new IllegalArgumentException("'" + Name.printable(value) + "' is not " + what);
    }
  }
}
