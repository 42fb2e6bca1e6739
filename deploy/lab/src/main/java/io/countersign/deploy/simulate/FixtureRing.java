package io.countersign.deploy.simulate;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.agent.Card;
import io.countersign.device.ShareVault;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.DealtShare;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The fixed 3-of-4 ring that every simulation uses. Its keys never change, because identifiers
 * derive from them and affect ordering. All its secrets ship in a resource file and are public.
 * Thread-safe.
 */
final class FixtureRing {
  private static final String FILE = "known-ring.json";

  private final String record;
  private final Ring ring;
  private final Map<String, IdentitySigner> identities = new HashMap<>();
  private final Map<String, AgreementKey> agreements = new HashMap<>();
  private final Map<String, KeyPair> cards = new HashMap<>();
  private final Map<String, Map<String, List<String>>> shares;

  /** The sharings of keys that later records added. */
  private final Map<KeyId, Dealing> dealt;

  /** The structure of the JSON resource. */
  private record Content(
      String record,
      Map<String, String> identities,
      Map<String, String> agreements,
      Map<String, String> cards,
      Map<String, Map<String, List<String>>> shares) {}

  private FixtureRing(Content content) {
    this.record = content.record();
    this.dealt = Map.of();
    this.ring = pinned(record);
    this.shares = content.shares();
    content.identities().forEach((n, key) -> identities.put(n, IdentitySigner.fromPem(pem(key))));
    content.agreements().forEach((n, key) -> agreements.put(n, AgreementKey.fromPem(pem(key))));
    content.cards().forEach((agent, key) -> cards.put(agent, pair(agent, key)));
  }

  /** Creates the same ring at a later record. */
  FixtureRing(FixtureRing first, Ring later, Map<KeyId, Dealing> dealt) {
    this.record = first.record;
    this.ring = later;
    this.shares = first.shares;
    this.dealt = Map.copyOf(dealt);
    identities.putAll(first.identities);
    agreements.putAll(first.agreements);
    cards.putAll(first.cards);
  }

  private static final class Holder {
    private static final FixtureRing ONE = read();
  }

  /** Returns the shared instance, loading it on first use. */
  static FixtureRing get() {
    return Holder.ONE;
  }

  private static FixtureRing read() {
    try (InputStream file = FixtureRing.class.getResourceAsStream(FILE)) {
      if (file == null) {
        throw new IllegalStateException(FILE + " is missing from the class path");
      }
      return new FixtureRing(new ObjectMapper().readValue(file, Content.class));
    } catch (IOException e) {
      throw new UncheckedIOException(FILE + " cannot be read", e);
    }
  }

  private static byte[] pem(String base64) {
    return ("-----BEGIN PRIVATE KEY-----\n" + base64 + "\n-----END PRIVATE KEY-----\n")
        .getBytes(StandardCharsets.US_ASCII);
  }

  private KeyPair pair(String agent, String base64) {
    try {
      PrivateKey key =
          KeyFactory.getInstance("RSA")
              .generatePrivate(new PKCS8EncodedKeySpec(Base64.getDecoder().decode(base64)));
      return new KeyPair(ring.agent(agent).orElseThrow().userKey(), key);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the card of " + agent + " cannot be read", e);
    }
  }

  private static Ring pinned(String record) {
    return Ring.pinned(record, Jws.parse(record, RingRecord.TYPE, Jws.MAX_CHARS).payloadSha256());
  }

  /**
   * Returns the ring at configuration record 0. All runs share it, so never apply a later record to
   * it.
   */
  Ring ring() {
    return ring;
  }

  /** Returns a private copy of the ring with the given later records applied. */
  Ring ownRing(Collection<String> later) {
    Ring own = ring.snapshot();
    later.forEach(text -> own.take(own.next(text)));
    return own;
  }

  /** Returns the text of record 0. */
  String firstRecord() {
    return record;
  }

  /** Returns the keys of the machines' cards. */
  List<KeyPair> cardKeys() {
    return cards.keySet().stream().sorted().map(agent -> of(cards, agent)).toList();
  }

  List<String> names(Role role) {
    return ring.parties(role).stream().map(Ring.Party::name).sorted().toList();
  }

  IdentitySigner identity(String party) {
    return of(identities, party);
  }

  AgreementKey agreement(String party) {
    return of(agreements, party);
  }

  /** Returns an agent's unlocked card. */
  Card card(String agent) {
    return Card.of(agent, of(cards, agent));
  }

  /** Returns an open vault with a device's shares. */
  ShareVault vault(String device) {
    return ShareVault.dealt(ring, device, record -> share(device, record), Engines.best());
  }

  /** Returns a device's share of one sharing. */
  DealtShare share(String device, PublicRecord record) {
    int index =
        ring.keysOf(device).stream()
            .filter(key -> key.families().containsValue(record))
            .findFirst()
            .flatMap(key -> key.indexOf(device))
            .orElseThrow();
    Dealing added = dealt.get(record.keyId());
    if (added != null) {
      return added.share(record.family(), index);
    }
    List<byte[]> rows = new ArrayList<>();
    for (String row : of(of(shares, device), record.keyId().toString())) {
      rows.add(Base64.getDecoder().decode(row));
    }
    return DealtShare.received(record, index, rows);
  }

  private static <T> T of(Map<String, T> all, String name) {
    T one = all.get(name);
    if (one == null) {
      throw new IllegalArgumentException("the known ring has no " + name);
    }
    return one;
  }
}
