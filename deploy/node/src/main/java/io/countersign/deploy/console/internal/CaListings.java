package io.countersign.deploy.console.internal;

import io.countersign.client.ca.Revocation;
import io.countersign.client.ca.internal.CertificateListing;
import io.countersign.client.ca.internal.CertificateListing.State;
import io.countersign.client.ca.internal.Inventory;
import io.countersign.client.ca.internal.PkiFile;
import io.countersign.client.ca.internal.Searches;
import io.countersign.client.ca.internal.Serials;
import io.countersign.client.internal.SigningKey;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.inventory.CertificateFacts;
import io.countersign.protocol.internal.inventory.CertificateQuery;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.protocol.internal.ssh.SshEncoding;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Searches and files of a CA, for its page. All of it is verified with the key. */
final class CaListings {
  private CaListings() {}

  /**
   * @param revoked 0 if it is not
   */
  private record Row(
      String serial,
      List<String> names,
      String keyId,
      long notAfter,
      String state,
      long revoked,
      String reason) {}

  record Page(List<Row> certificates, String next) {}

  record File(String name, String text, List<String> warnings) {
    File(String name, String text) {
      this(name, text, List.of());
    }
  }

  static Page search(CaCalls.Call call) throws InterruptedException {
    Posted posted = call.posted();
    CertificateQuery query =
        CertificateQuery.all(call.type())
            .withSerials(
                posted.optionalText("serial").map(text -> readings(call, text)).orElse(List.of()))
            .withSubjects(
                posted.optionalText("name").stream().toList(),
                posted.optionalText("keyId").stream().toList(),
                List.of());
    CertificateListing.Page page =
        new CertificateListing(call.ca(), call.now())
            .page(
                posted
                    .count("expiresBefore")
                    .map(time -> Math.min(time, SigningRequest.LAST_SECOND))
                    .map(time -> query.expiredAt(Instant.ofEpochSecond(time)))
                    .orElse(query),
                new CertificateListing.Filter(
                    call.choice("state", State.values(), CaListings::label),
                    posted.optionalText("namePart").orElse("")),
                posted.optionalText("after").orElse(""),
                posted.flag("long"));
    return new Page(page.rows().stream().map(one -> row(call, one)).toList(), page.next());
  }

  private static List<BigInteger> readings(CaCalls.Call call, String text) {
    if (call.type() == CertificateType.SSH) {
      return List.of(call.serial(text));
    }
    Serials.Typed typed = Serials.typed(text);
    return Stream.concat(Stream.of(typed.value()), typed.decimal().stream()).toList();
  }

  private static String label(State state) {
    return state.name().toLowerCase(Locale.ROOT);
  }

  private static Row row(CaCalls.Call call, CertificateListing.Row row) {
    CertificateFacts facts = row.found().facts();
    return new Row(
        facts.serial().toString(call.radix()),
        facts.names(),
        facts.keyId().orElse(""),
        facts.notAfter(),
        label(row.state()),
        row.revocation().map(Revocation::time).map(Instant::getEpochSecond).orElse(0L),
        row.revocation().map(one -> one.reason().label()).orElse(""));
  }

  static File file(CaCalls.Call call) throws InterruptedException {
    return switch (call.posted().text("part")) {
      case "root" -> issuers(call, "-root.pem", chain -> List.of(root(call, chain)));
      case "chain" -> issuers(call, "-chain.pem", chain -> chain);
      case "public-key" -> new File(call.key() + ".pub", publicKey(call));
      case "certificate" -> certificate(call);
      default -> throw Posted.malformed("part", "root, chain, public-key or certificate");
    };
  }

  private static File issuers(
      CaCalls.Call call, String suffix, UnaryOperator<List<X509Certificate>> part)
      throws InterruptedException {
    List<X509Certificate> chain = call.ca().chain();
    return new File(
        call.key() + suffix, pem(part.apply(chain)), Searches.of(call.ca()).chainWarnings(chain));
  }

  private static X509Certificate root(CaCalls.Call call, List<X509Certificate> chain) {
    X509Certificate last = chain.get(chain.size() - 1);
    if (!last.getSubjectX500Principal().equals(last.getIssuerX500Principal())) {
      throw new IllegalArgumentException(
          "the chain of key %s was imported without its root: get that from the parent CA"
              .formatted(call.key()));
    }
    return last;
  }

  private static String publicKey(CaCalls.Call call) {
    SigningKey key = SigningKey.of(call.ring(), call.ring().key(call.key()).orElseThrow());
    return SshEncoding.line(key.publicKey()) + " " + key.name() + "\n";
  }

  private static File certificate(CaCalls.Call call) throws InterruptedException {
    BigInteger serial = call.serial(call.posted().text("serial"));
    Inventory inventory = Searches.of(call.ca()).inventory();
    Inventory.Found found =
        inventory.find(CertificateQuery.all(call.type()).withSerials(List.of(serial))).stream()
            .findFirst()
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "the coordinator does not have this certificate: try again, or tell its operator"));
    String name = call.key() + "-" + serial.toString(call.radix());
    return call.type() == CertificateType.SSH
        ? new File(name + "-cert.pub", SshEncoding.line(found.encoded().toByteArray()) + "\n")
        : new File(name + ".pem", pem(List.of(inventory.x509(found))));
  }

  private static String pem(List<X509Certificate> certificates) {
    return certificates.stream().map(CaListings::pem).collect(Collectors.joining());
  }

  private static String pem(X509Certificate certificate) {
    try {
      return new String(
          PkiFile.CERTIFICATE.pem(certificate.getEncoded()), StandardCharsets.US_ASCII);
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a parsed certificate has no encoding", e);
    }
  }
}
