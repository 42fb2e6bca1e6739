package io.countersign.protocol.internal.licence;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.text.MarkedText;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The checks that a terminal makes before it installs a package. Each throws an {@link
 * EvidenceException} whose message names the cause.
 */
public final class Licences {
  /** The time by which a terminal's clock may be behind the issuer's. */
  private static final Duration SKEW = Duration.ofMinutes(5);

  private Licences() {}

  /**
   * Verifies a licence: signature, issuer, dates and recipient. The caller goes on with {@link
   * #requireProduct}, {@link #requireNotOlder} and {@link #requirePackage}.
   *
   * @param serial this terminal's serial; empty if it has none
   * @throws EvidenceException {@code licence:issuer}, {@code licence:signature}, {@code
   *     licence:expired}, {@code licence:early}, {@code licence:recipient}, or as {@link
   *     Statement#unverified}
   */
  public static Licence verify(String jws, Trust trust, String serial, Instant now) {
    Licence licence = verifyForAnyRecipient(jws, trust, now);
    require(
        licence.recipient().isEmpty() || licence.recipient().equals(serial),
        "licence:recipient",
        "the licence is for terminal %s, and %s",
        licence.recipient(),
        serial.isEmpty() ? "no serial was given" : "this is " + Name.printable(serial));
    return licence;
  }

  /** As {@link #verify}, for a party that passes the package on and does not install it. */
  public static Licence verifyForAnyRecipient(String jws, Trust trust, Instant now) {
    Licence licence = (Licence) signed(jws, Licence.TYPE, trust, now);
    requireCurrent("licence", licence, licence.notBefore(), now);
    return licence;
  }

  /** Verifies a latest statement, as {@link #verify}. Go on with {@link #requireLatest}. */
  public static Latest verifyLatest(String jws, Trust trust, Instant now) {
    Latest latest = (Latest) signed(jws, Latest.TYPE, trust, now);
    requireCurrent("latest statement", latest, latest.issued(), now);
    return latest;
  }

  /** Refuses a statement about another product: {@code licence:product}. */
  public static void requireProduct(Statement statement, String product) {
    require(
        statement.product().equals(product),
        "licence:product",
        "the %s is for product %s, not for %s",
        statement instanceof Licence ? "licence" : "latest statement",
        statement.product(),
        Name.printable(product));
  }

  /** Refuses a version below the highest that was ever installed: {@code licence:older}. */
  public static void requireNotOlder(Licence licence, Version highest) {
    require(
        !licence.version().isOlderThan(highest),
        "licence:older",
        "version %s is older than %s, which was installed before: get a newer release",
        licence.version(),
        highest);
  }

  /** Refuses a package that is neither the stated one nor newer: {@code licence:latest}. */
  public static void requireLatest(Licence licence, Latest latest) {
    requireProduct(latest, licence.product());
    require(
        latest.version().isOlderThan(licence.version())
            || (latest.version().equals(licence.version())
                && latest.sha256().equals(licence.sha256())),
        "licence:latest",
        "this package of version %s is not the latest, version %s with SHA-256 %s: get that one",
        licence.version(),
        latest.version(),
        latest.sha256());
  }

  /** Refuses bytes that are not the licensed package: {@code licence:hash}. */
  public static void requirePackage(Licence licence, long size, Octets sha256) {
    requireSize(licence, size);
    require(
        sha256.hex().equals(licence.sha256()),
        "licence:hash",
        "the package was changed: its SHA-256 is %s, and the licence says %s; get it again",
        sha256.hex(),
        licence.sha256());
  }

  static void requireSize(Licence licence, long size) {
    require(
        size == licence.size(),
        "licence:hash",
        "the package has %s bytes, and the licence says %s; get it again",
        size,
        licence.size());
  }

  /** Returns the text of a file with one signed statement, however an editor saved it. */
  public static String read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      int most = 4 * Statement.MAX_CHARS;
      byte[] bytes = in.readNBytes(most);
      FieldChecks.require(
          bytes.length < most, "the file is too large for a licence or a statement");
      String text = text(file.toString(), bytes);
      if (text.isEmpty()) {
        throw new IOException(file + " is empty: get the signed statement again");
      }
      return text;
    }
  }

  /**
   * Returns the text without surrounding white space.
   *
   * @param source names the bytes in a refusal
   */
  public static String text(String source, byte[] bytes) throws IOException {
    return new String(MarkedText.toUtf8(source, bytes), StandardCharsets.UTF_8).strip();
  }

  private static Statement signed(String text, String type, Trust trust, Instant now) {
    Jws jws = Jws.parse(text, type, Statement.MAX_CHARS);
    List<Trust.Issuer> entries =
        trust.issuers().stream()
            .filter(one -> IssuerJwk.keyId(one.key()).equals(jws.keyId()))
            .toList();
    require(
        !entries.isEmpty(),
        "licence:issuer",
        "it was signed with key %s, which is not an issuer's key in the trust file",
        Name.printable(jws.keyId()));
    RSAPublicKey key = entries.get(0).key();
    jws.verify(
        Statement.ALGORITHM,
        jws.keyId(),
        (input, signature) -> holds(key, input, signature),
        "licence:signature");
    Statement statement = Statement.unverified(text);
    List<Trust.Issuer> covering = entries.stream().filter(one -> covers(one, statement)).toList();
    require(
        !covering.isEmpty(),
        "licence:issuer",
        "the trust file does not trust key %s for product %s of issuer %s",
        jws.keyId(),
        statement.product(),
        statement.issuer());
    require(
        covering.stream().anyMatch(one -> now.getEpochSecond() < one.until()),
        "licence:issuer",
        "key %s has expired in the trust file: get a new trust file",
        jws.keyId());
    return statement;
  }

  private static boolean covers(Trust.Issuer issuer, Statement statement) {
    return (issuer.name().isEmpty() || issuer.name().equals(statement.issuer()))
        && (issuer.products().isEmpty() || issuer.products().contains(statement.product()));
  }

  private static boolean holds(RSAPublicKey key, byte[] input, byte[] signature) {
    try {
      Signature verifier = Signature.getInstance("SHA256withRSA");
      verifier.initVerify(key);
      verifier.update(input);
      return verifier.verify(signature);
    } catch (GeneralSecurityException malformed) {
      return false;
    }
  }

  private static void requireCurrent(String what, Statement statement, long from, Instant now) {
    require(
        now.getEpochSecond() < statement.until(),
        "licence:expired",
        "the %s expired at %s: get a new one, or check this machine's clock",
        what,
        Instant.ofEpochSecond(statement.until()));
    require(
        now.plus(SKEW).getEpochSecond() >= from,
        "licence:early",
        "the %s is not valid before %s: wait, or check this machine's clock",
        what,
        Instant.ofEpochSecond(from));
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on the class path.
  private static void require(boolean holds, String check, String detail, Object... values) {
    if (!holds) {
      throw new EvidenceException(check, detail.formatted(values));
    }
  }
}
