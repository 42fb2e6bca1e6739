package io.countersign.service.internal.admin;

import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.keys.BaseKey;
import io.countersign.service.internal.keys.ExportGrant;
import io.countersign.service.internal.keys.KeyInfo;
import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.keys.Label;
import io.countersign.service.internal.node.LifeCycle;
import io.countersign.service.internal.ops.KeyLabels;
import io.countersign.service.internal.policy.KeyQuery;
import io.countersign.service.internal.policy.Policy;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/** The operators' acts on keys. They need an unsealed service. */
final class KeyActs {
  private final LifeCycle life;
  private final Clock clock;

  KeyActs(LifeCycle life, Clock clock) {
    this.life = life;
    this.clock = clock;
  }

  Calls.Keys list(KeyQuery query) {
    Policy policy = life.policy();
    Predicate<String> wanted = query.in(policy);
    return new Calls.Keys(
        with(keys -> keys.search(key -> wanted.test(key.label()))).stream()
            .map(key -> shown(policy, key))
            .toList());
  }

  Calls.Engines engines() {
    return new Calls.Engines(with(KeyServer::engines));
  }

  Calls.Key rotate(String name, String by) {
    Label label = BaseKey.named(name).map(BaseKey::label).orElseGet(() -> label(name));
    return shown(life.policy(), with(keys -> keys.rotate(label, by)));
  }

  String importKey() {
    return with(KeyServer::importKey);
  }

  Calls.Key put(Calls.Import given, String by) {
    return shown(life.policy(), with(keys -> keys.put(label(given.label()), given.jwe(), by)));
  }

  /** The recipient and the end come from the ring's record, never from the caller. */
  Calls.Exported export(Calls.Export asked, String by) {
    Label label = label(asked.label());
    List<Services.Export> approved =
        life.ring().services().exportsOf(life.status().domain()).stream()
            .filter(one -> one.label().equals(label.name()) && one.version() == asked.version())
            .filter(one -> clock.instant().getEpochSecond() < one.until())
            .filter(one -> asked.recipient().isEmpty() || asked.recipient().equals(hash(one)))
            .toList();
    if (approved.isEmpty()) {
      throw ServiceException.denied(
          "the ring's record does not permit this export: run 'countersign service key allow-export %s %d --to FILE'"
              .formatted(label.name(), asked.version()));
    }
    if (approved.stream().map(Services.Export::recipient).distinct().count() > 1) {
      throw ServiceException.badRequest("the record names several recipients: choose with --to");
    }
    Services.Export entry = approved.get(0);
    ExportGrant grant =
        new ExportGrant(
            entry.domain(),
            entry.label(),
            entry.version(),
            recipient(entry),
            Instant.ofEpochSecond(entry.until()));
    return new Calls.Exported(with(keys -> keys.export(label, grant, by)));
  }

  private static String hash(Services.Export entry) {
    return Octets.of(HexFormat.of().parseHex(entry.recipient())).sha256().hex();
  }

  private static PublicKey recipient(Services.Export entry) {
    byte[] encoded = HexFormat.of().parseHex(entry.recipient());
    try {
      boolean rsa =
          PKCSObjectIdentifiers.rsaEncryption.equals(
              SubjectPublicKeyInfo.getInstance(encoded).getAlgorithm().getAlgorithm());
      return KeyFactory.getInstance(rsa ? "RSA" : "EC")
          .generatePublic(new X509EncodedKeySpec(encoded));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw ServiceException.badRequest(
          "the approved recipient has no EC or RSA key: run 'countersign service key allow-export' again");
    }
  }

  private Label label(String name) {
    Policy policy = life.policy();
    return Optional.ofNullable(policy.labels().get(name))
        .map(label -> KeyLabels.of(policy, label))
        .orElseThrow(() ->
            new ServiceException(
                404,
                "not-found",
                "the policy has no such label; it has "
                    + (policy.labels().isEmpty()
                        ? "none"
                        : String.join(", ", policy.labels().keySet()))));
  }

  private <T> T with(Function<KeyServer, T> action) {
    return life.withKeys(unsealed -> action.apply(unsealed.keys()));
  }

  private static Calls.Key shown(Policy policy, KeyInfo key) {
    boolean retired = key.version() < policy.minVersion(key.label());
    return new Calls.Key(
        key.uid(),
        key.label(),
        key.version(),
        retired ? "retired" : key.state().name().toLowerCase(Locale.ROOT),
        key.mechanism(),
        key.created().truncatedTo(ChronoUnit.SECONDS).toString(),
        key.imported());
  }
}
