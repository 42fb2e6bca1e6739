package io.countersign.service.internal.admin;

import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Statement;
import io.countersign.protocol.internal.x509.CertificateParser;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.audit.Audit;
import io.countersign.service.internal.link.Catalogue;
import io.countersign.service.internal.link.Deliveries;
import io.countersign.service.internal.link.LinkKeys;
import io.countersign.service.internal.node.LifeCycle;
import io.countersign.service.internal.policy.Caller;
import io.countersign.service.internal.policy.Product;
import io.countersign.service.internal.storage.Storage;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** The calls of a product's publishers, and their JSON bodies. An unused text is empty. */
public final class PublisherActs {
  private static final int RSA_BITS = 3072;

  /** A licence, a latest statement, or both. */
  public record LicensedPackage(String product, String licence, String latest) {}

  /** A terminal's certificate in DER, followed by those of its issuers; none for a broadcast. */
  public record Recipient(String product, List<Octets> chain) {}

  /** The start or the end of a rotation of the link keys. */
  public record Rotation(boolean finish) {}

  public record Sealed(String jwe) {}

  /** The public link keys, each a JWK as JSON text. */
  public record PublicKeys(List<String> keys) {}

  /** The newest keys, and the fingerprint of the set that the last rotation dropped, or empty. */
  record Rotated(List<String> keys, String dropped) {}

  private final LifeCycle life;
  private final Audit audit;
  private final Clock clock;

  PublisherActs(LifeCycle life, Audit audit, Clock clock) {
    this.life = life;
    this.audit = audit;
    this.clock = clock;
  }

  List<WebRoute> routes(Gate gate) {
    return List.of(
        gate.publishers("link-keys", Map.class, (by, nothing) -> keys(by)),
        gate.post(
            Act.ROTATE_LINK,
            (by, call) ->
                rotate(Caller.named(by.name()), Gate.body(call, Rotation.class).finish())),
        gate.publishers("prepare", LicensedPackage.class, this::prepare),
        gate.publishers("publish", LicensedPackage.class, this::publish),
        gate.publishers("deliver", Recipient.class, this::deliver));
  }

  private PublicKeys keys(Caller by) {
    return life.withKeys(unsealed -> {
      Storage rows = unsealed.keys().rows(Catalogue.OWNER);
      LinkKeys.dropRetired(rows, life.ring().services());
      LinkKeys.provide(rows, RSA_BITS, () -> write("link-keys-created", by, Map.of()));
      return newest(rows);
    });
  }

  private Rotated rotate(Caller by, boolean finish) {
    return life.withKeys(unsealed -> {
      Storage rows = unsealed.keys().rows(Catalogue.OWNER);
      LinkKeys.dropRetired(rows, life.ring().services());
      Runnable logged = () -> write("link-keys-rotated", by, Map.of("finish", finish));
      if (finish) {
        LinkKeys.finishRotation(rows, logged);
      } else {
        LinkKeys.beginRotation(rows, RSA_BITS, logged);
      }
      return new Rotated(newest(rows).keys(), LinkKeys.dropped(rows).orElse(""));
    });
  }

  private static PublicKeys newest(Storage rows) {
    return new PublicKeys(LinkKeys.next(rows).orElseGet(() -> LinkKeys.read(rows)).published());
  }

  private Catalogue.Encrypted prepare(Caller by, LicensedPackage licensed) {
    return asPublisher(
        by,
        licensed.product(),
        (catalogue, rows) -> {
          if (!(catalogue.check(licensed.licence(), licensed.latest())
              instanceof Licence licence)) {
            throw ServiceException.badRequest("only a licence has a package to prepare");
          }
          write("package-key-issued", by, facts(licence));
          return catalogue.prepare(licence);
        });
  }

  private Object publish(Caller by, LicensedPackage licensed) {
    return asPublisher(
        by,
        licensed.product(),
        (catalogue, rows) -> {
          catalogue.publish(
              licensed.licence(),
              licensed.latest(),
              statement -> {
                Map<String, Object> facts = facts(statement);
                facts.put("latest", !licensed.latest().isEmpty());
                write("release-published", by, facts);
              });
          return Map.of();
        });
  }

  private Sealed deliver(Caller by, Recipient recipient) {
    return asPublisher(
        by,
        recipient.product(),
        (catalogue, rows) ->
            new Sealed(
                new Deliveries(
                        catalogue,
                        LinkKeys.read(rows),
                        facts -> write("delivery-written", by, facts))
                    .start(certificates(recipient.chain()))));
  }

  private <T> T asPublisher(Caller by, String name, BiFunction<Catalogue, Storage, T> act) {
    Product product = life.policy().product(name);
    product.requirePublisher(by);
    return life.withKeys(unsealed -> {
      Storage rows = unsealed.keys().rows(Catalogue.OWNER);
      LinkKeys.dropRetired(rows, life.ring().services());
      return act.apply(
          new Catalogue(rows, product, Catalogue.issuer(life.ring(), product), clock.instant()),
          rows);
    });
  }

  private static List<X509Certificate> certificates(List<Octets> chain) {
    List<X509Certificate> parsed = new ArrayList<>();
    try {
      for (Octets der : chain) {
        parsed.add(CertificateParser.parse(der.toByteArray()));
      }
    } catch (CertificateException e) {
      throw ServiceException.badRequest("the chain holds a damaged certificate");
    }
    return parsed;
  }

  private static Map<String, Object> facts(Statement statement) {
    return new HashMap<>(
        Map.of(
            "product", statement.product(),
            "version", statement.version().text(),
            "sha256", statement.sha256(),
            "terminal", statement instanceof Licence licence ? licence.recipient() : ""));
  }

  private void write(String kind, Caller by, Map<String, Object> facts) {
    Map<String, Object> body = new HashMap<>(facts);
    body.put("by", by.name());
    audit.write(LogEntry.of(kind, body));
  }
}
