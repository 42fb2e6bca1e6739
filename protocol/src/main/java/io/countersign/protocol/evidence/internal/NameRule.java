package io.countersign.protocol.evidence.internal;

import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.x509.IpAddresses;
import java.math.BigInteger;
import java.net.IDN;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.ASN1UniversalString;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;

/**
 * A set of names that a key's limits permit or exclude, written {@code TYPE:VALUE}. A name in a
 * certificate is read into the same form, so one comparison serves both. Factories throw {@link
 * IllegalArgumentException} for what is malformed.
 */
public sealed interface NameRule {
  String DNS = "dns";
  String EMAIL = "email";
  String UPN = "upn";
  String URI = "uri";
  String IP = "ip";
  String SUBJECT = "subject";
  String SSH_USER = "ssh-user";
  String SSH_OPTION = "ssh-option";
  String URL = "url";

  String type();

  /** Returns the rule as records hold it. */
  String text();

  /** Returns the rule as people type it. */
  default String shown() {
    return text();
  }

  /** Returns true if every name of the other rule is one of this rule's. */
  boolean covers(NameRule other);

  /** Reads a rule as people type it. */
  static NameRule parse(String typed) {
    String[] parts = typed.split(":", 2);
    String value = parts.length == 2 ? parts[1].strip() : "";
    String type = parts[0].strip().toLowerCase(Locale.ROOT);
    return switch (value.isEmpty() ? "" : type) {
      case DNS, URI -> new Domain(type, "", Domain.typed(value));
      case EMAIL, UPN -> {
        int at = value.lastIndexOf('@');
        yield new Domain(
            type, value.substring(0, Math.max(0, at)), Domain.typed(value.substring(at + 1)));
      }
      case SSH_USER -> Word.sshRule(type, value);
      case URL -> new Word(type, value.toLowerCase(Locale.ROOT).replaceFirst("/$", ""));
      case SSH_OPTION -> {
        if (!value.matches(
            "permit-((X11|agent|port)-forwarding|pty|user-rc)|no-touch-required|.+@.+")) {
          throw malformed(
              value, "an extension of OpenSSH certificates, such as permit-port-forwarding");
        }
        yield Word.sshRule(type, value);
      }
      case IP -> Range.parse(value);
      case SUBJECT -> Subject.parse(value);
      default ->
          throw malformed(
              typed,
              "a name rule: write dns:DOMAIN, email:DOMAIN, email:ADDRESS, upn:DOMAIN,"
                  + " upn:NAME, uri:DOMAIN, ip:ADDRESS/BITS, subject:ATTRIBUTES, url:URL, ssh-user:NAME or ssh-option:NAME");
    };
  }

  private static IllegalArgumentException malformed(String text, String what) {
    return new IllegalArgumentException("'" + Name.printable(text) + "' is not " + what);
  }

  /**
   * A domain with all below it, or one mailbox. Both parts are kept in lower case.
   *
   * @param mailbox the part before the {@code @}, or empty
   */
  record Domain(String type, String mailbox, String host) implements NameRule {
    private static final int MAX_HOST = 253;
    private static final Pattern HOST = Pattern.compile("([\\w-]{1,63}\\.)*[\\w-]{1,63}");

    /** Resolvers read a host whose last label is a number as an IPv4 address. */
    private static final Pattern NUMERIC = Pattern.compile("(?i)(.*\\.)?(\\d+|0x\\p{XDigit}*)");

    /** Leaves out quotes and the routing characters {@code %} and {@code !}. */
    private static final Pattern MAILBOX = Pattern.compile("[\\w.#$&'+/=?^`{|}~-]{0,64}");

    /** The characters that IDNA 2003 and IDNA 2008 encode differently. */
    private static final Pattern AMBIGUOUS = Pattern.compile("[\\xdf\\x{3c2}\\x{200c}\\x{200d}]");

    public Domain {
      if (host.length() > MAX_HOST
          || !HOST.matcher(host).matches()
          || NUMERIC.matcher(host).matches()) {
        throw malformed(
            host, "a plain domain name (ASCII or xn-- labels, no wildcard, no dot at either end)");
      }
      if (!MAILBOX.matcher(mailbox).matches()) {
        throw malformed(mailbox, "the plain name of a mailbox");
      }
      mailbox = mailbox.toLowerCase(Locale.ROOT);
      host = host.toLowerCase(Locale.ROOT);
    }

    private static String typed(String host) {
      if (AMBIGUOUS.matcher(host).find()) {
        throw malformed(host, "encoded alike by all software: write its xn-- form");
      }
      try {
        return IDN.toASCII(host).replaceFirst("\\.$", "");
      } catch (IllegalArgumentException e) {
        return host; // The constructor says what is wrong with it.
      }
    }

    @Override
    public String text() {
      return type + ":" + (mailbox.isEmpty() ? "" : mailbox + "@") + host;
    }

    @Override
    public boolean covers(NameRule other) {
      return other instanceof Domain domain
          && domain.type.equals(type)
          && (mailbox.isEmpty() ? hasHost(domain.host) : equals(domain));
    }

    /** Returns true if a host is this domain or below it. */
    public boolean hasHost(String other) {
      return other.equals(host) || other.endsWith("." + host);
    }
  }

  /** One user or one extension in OpenSSH certificates, or the URL at which a CA publishes. */
  record Word(String type, String value) implements NameRule {
    private static final int MAX_RULE = 255;

    public Word {
      if (type.equals(URL)) {
        if (!value.matches(
            "http://([a-z0-9]([a-z0-9-]*[a-z0-9])?\\.)*[a-z0-9]([a-z0-9-]*[a-z0-9])?(:[1-9][0-9]{0,4})?")) {
          throw malformed(
              value, "a plain HTTP address without a path, such as http://pki.example.com");
        }
      } else if (!value.matches("[\\w.@+$-]+")) {
        throw malformed(value, "a plain name, without wildcards");
      }
    }

    /** Returns the user or extension of this name. */
    public static Word ssh(String type, String name) {
      if (!SshNames.isLiteral(name)) {
        throw malformed(name, "one name, without wildcards, commas or invisible characters");
      }
      return new Word(type, SshNames.escaped(name));
    }

    private static Word sshRule(String type, String name) {
      Word rule = ssh(type, name);
      if (rule.value.length() > MAX_RULE) {
        throw malformed(name, "short enough for a rule");
      }
      return rule;
    }

    @Override
    public String shown() {
      return type + ":" + SshNames.unescaped(value);
    }

    @Override
    public String text() {
      return type + ":" + value;
    }

    @Override
    public boolean covers(NameRule other) {
      return equals(other);
    }
  }

  /**
   * A block of IP addresses.
   *
   * @param width 32 or 128
   * @param prefix how many leading bits its addresses share
   */
  record Range(int width, BigInteger first, int prefix) implements NameRule {
    private static final BigInteger MAPPED = BigInteger.valueOf(0xffff);

    public Range {
      if ((width != 32 && width != 128) || prefix < 0 || prefix > width) {
        throw new IllegalArgumentException("an IP address or its prefix has a wrong length");
      }
      if (first.signum() != 0 && first.getLowestSetBit() < width - prefix) {
        throw new IllegalArgumentException("an IP range must be written with its first address");
      }
      if (first.shiftRight(32).equals(MAPPED)) {
        throw new IllegalArgumentException("an IPv4 address must not be written as IPv6");
      }
    }

    public static Range of(byte[] address, int prefix) {
      return new Range(address.length * 8, new BigInteger(1, address), prefix);
    }

    private static Range parse(String text) {
      String[] parts = text.split("/", 2);
      byte[] address =
          IpAddresses.parse(parts[0])
              .filter(_ -> parts.length == 1 || parts[1].matches("\\d{1,3}"))
              .orElseThrow(() -> malformed(text, "an IP address or a range such as 10.0.0.0/8"))
              .toByteArray();
      return of(address, parts.length == 2 ? Integer.parseInt(parts[1]) : address.length * 8);
    }

    @Override
    public String type() {
      return IP;
    }

    @Override
    public String text() {
      try {
        return "ip:" + InetAddress.getByAddress(octets(first)).getHostAddress() + "/" + prefix;
      } catch (UnknownHostException e) {
        throw new IllegalStateException("an address of " + width + " bits", e);
      }
    }

    /** Returns a number as an address of this range's width. */
    public byte[] octets(BigInteger value) {
      byte[] longer = value.setBit(width).toByteArray();
      return Arrays.copyOfRange(longer, 1, longer.length);
    }

    @Override
    public boolean covers(NameRule other) {
      return other instanceof Range range
          && range.width == width
          && range.prefix >= prefix
          && range.first.shiftRight(width - prefix).equals(first.shiftRight(width - prefix));
    }
  }

  /**
   * The distinguished names that have these attributes, in any order, and no other values of the
   * same types.
   */
  record Subject(String value, X500Name name, List<Attribute> attributes) implements NameRule {
    /**
     * An attribute of a name.
     *
     * @param type its object identifier
     * @param value in Unicode form NFKC and lower case, with single spaces
     */
    public record Attribute(String type, String value) {}

    private static Subject parse(String text) {
      X500Name name;
      try {
        name = new X500Name(text);
      } catch (IllegalArgumentException | IllegalStateException e) {
        throw malformed(text, "a list of attributes such as C=DE,O=Example");
      }
      return new Subject(text, name, attributes(name));
    }

    public static Subject of(X500Name name) {
      return new Subject(name.toString(), name, attributes(name));
    }

    private static List<Attribute> attributes(X500Name name) {
      List<Attribute> all = new ArrayList<>();
      for (RDN part : name.getRDNs()) {
        for (AttributeTypeAndValue one : part.getTypesAndValues()) {
          all.add(new Attribute(one.getType().getId(), folded(one.getValue())));
        }
      }
      return List.copyOf(all);
    }

    private static String folded(ASN1Encodable value) {
      if (!(value instanceof ASN1String string)
          || value instanceof ASN1BitString
          || value instanceof ASN1UniversalString
          || string.getString().codePoints().anyMatch(Subject::isInvisible)) {
        throw new IllegalArgumentException(
            "an attribute of a distinguished name is not plain text");
      }
      return Normalizer.normalize(string.getString(), Normalizer.Form.NFKC)
          .toLowerCase(Locale.ROOT)
          .strip()
          .replaceAll(" +", " ");
    }

    private static boolean isInvisible(int c) {
      return Name.isControl(c) || Character.getType(c) == Character.FORMAT;
    }

    @Override
    public String type() {
      return SUBJECT;
    }

    @Override
    public String text() {
      return "subject:" + value;
    }

    @Override
    public boolean covers(NameRule other) {
      Set<String> types = attributes.stream().map(Attribute::type).collect(Collectors.toSet());
      return other instanceof Subject subject
          && subject.attributes.stream()
              .filter(one -> types.contains(one.type()))
              .collect(Collectors.toSet())
              .equals(Set.copyOf(attributes));
    }
  }
}
