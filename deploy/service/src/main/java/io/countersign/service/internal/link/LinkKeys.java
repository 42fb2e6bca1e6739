package io.countersign.service.internal.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import io.countersign.protocol.evidence.Services;
import io.countersign.protocol.internal.link.LinkKey;
import io.countersign.protocol.internal.link.RetiredLinkKeys;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.storage.Storage;
import java.text.ParseException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The keys of a domain's link, each for one use. They are read for each call, so that none outlasts
 * a sealing. Secrets: all three.
 */
public final class LinkKeys {
  private static final String ROW = "keys";
  private static final String AFTER = "keys-after/";

  private final List<JWK> keys;

  private LinkKeys(List<JWK> keys) {
    this.keys = keys;
  }

  /** Creates the keys unless they exist, and runs {@code audit} before it stores them. */
  public static void provide(Storage rows, int rsaBits, Runnable audit) {
    provide(rows, ROW, rsaBits, audit);
  }

  private static void provide(Storage rows, String name, int rsaBits, Runnable audit) {
    if (rows.get(name).isPresent()) {
      return;
    }
    try {
      RSAKeyGenerator rsa = new RSAKeyGenerator(rsaBits);
      List<JWK> keys =
          List.of(
              new ECKeyGenerator(Curve.P_256)
                  .keyUse(KeyUse.SIGNATURE)
                  .keyIDFromThumbprint(true)
                  .generate(),
              rsa.keyUse(KeyUse.SIGNATURE).keyIDFromThumbprint(true).generate(),
              rsa.keyUse(KeyUse.ENCRYPTION).keyIDFromThumbprint(true).generate());
      audit.run();
      rows.put(name, 0, new JWKSet(keys).toString(false).getBytes(UTF_8));
    } catch (JOSEException e) {
      throw new IllegalStateException("this Java runtime cannot generate the link keys", e);
    }
  }

  /** Creates the next keys unless they exist. Both sets then serve. */
  public static void beginRotation(Storage rows, int rsaBits, Runnable audit) {
    provide(rows, read(rows).successor(), rsaBits, audit);
  }

  /** Replaces the current keys with the next, if there are any. */
  public static void finishRotation(Storage rows, Runnable audit) {
    Storage.Row current = current(rows);
    String name = parse(current).successor();
    Optional<Storage.Row> next = rows.get(name);
    if (next.isPresent()) {
      audit.run();
      // The latest such row stays, since its name shows whether a backup has these keys.
      for (Storage.Row old : rows.list(AFTER)) {
        if (old.value().equals(current.value())) {
          rows.delete(old.name(), old.version());
        }
      }
      if (!rows.put(ROW, current.version(), next.get().value().toByteArray())) {
        throw new ServiceException(503, "busy", "the link keys have just changed: try again");
      }
    }
  }

  /**
   * Drops the sets that the record has retired, and those before them, which a restored store may
   * have. The next set takes over if the store has it.
   */
  public static void dropRetired(Storage rows, Services services) {
    Set<String> retired =
        services.engines().stream()
            .filter(RetiredLinkKeys::isEntry)
            .map(Services.Engine::fingerprint)
            .collect(Collectors.toSet());
    while (!retired.isEmpty()) {
      Optional<Storage.Row> row = rows.get(ROW);
      Optional<Storage.Row> next = row.flatMap(one -> rows.get(parse(one).successor()));
      if (row.isEmpty()
          || Stream.concat(row.stream(), next.stream())
              .map(one -> RetiredLinkKeys.fingerprint(parse(one).jose().getKeyID()))
              .noneMatch(retired::contains)) {
        return;
      }
      if (next.isPresent()) {
        rows.put(ROW, row.get().version(), next.get().value().toByteArray());
      } else {
        rows.delete(ROW, row.get().version());
      }
    }
  }

  /** Returns the fingerprint of the set that the last finished rotation dropped. */
  public static Optional<String> dropped(Storage rows) {
    Octets current = current(rows).value();
    return rows.list(AFTER).stream()
        .filter(row -> row.value().equals(current))
        .map(row -> RetiredLinkKeys.fingerprint(row.name().substring(AFTER.length())))
        .findFirst();
  }

  public static LinkKeys read(Storage rows) {
    return parse(current(rows));
  }

  /** Returns the keys of an unfinished rotation. */
  public static Optional<LinkKeys> next(Storage rows) {
    return rows.get(read(rows).successor()).map(LinkKeys::parse);
  }

  /** Returns the next keys if a terminal names them by their id, and otherwise the current ones. */
  public static LinkKeys named(Storage rows, String id) {
    return next(rows).filter(next -> next.jose().getKeyID().equals(id)).orElseGet(() -> read(rows));
  }

  private static Storage.Row current(Storage rows) {
    return rows.get(ROW)
        .orElseThrow(() ->
            new ServiceException(
                409,
                "no-link-keys",
                "the service has no link keys in force: run 'countersign release trust-service'"));
  }

  private static LinkKeys parse(Storage.Row row) {
    try {
      return new LinkKeys(JWKSet.parse(new String(row.value().toByteArray(), UTF_8)).getKeys());
    } catch (ParseException e) {
      // The cause may quote a key.
      throw new IllegalStateException("the stored link keys cannot be read");
    }
  }

  /** Returns the public keys, each a JWK as JSON text. */
  public List<String> published() {
    return keys.stream().map(key -> key.toPublicJWK().toJSONString()).toList();
  }

  private String successor() {
    return AFTER + jose().getKeyID();
  }

  ECKey jose() {
    return keys.get(0).toECKey();
  }

  LinkKey signing() {
    return rsa(keys.get(1).toRSAKey());
  }

  LinkKey decrypting() {
    return rsa(keys.get(2).toRSAKey());
  }

  private static LinkKey rsa(RSAKey key) {
    try {
      return LinkKey.of(key.toPublicKey(), key.toPrivateKey());
    } catch (JOSEException e) {
      throw new IllegalStateException("this Java runtime cannot load an RSA key", e);
    }
  }
}
