package io.countersign.protocol.evidence;

import io.countersign.protocol.evidence.RestoredView.Head;
import io.countersign.protocol.evidence.internal.form.Versions;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The canonical encoding of a verified {@link Ring}: all that it needs to verify later records
 * without the earlier ones. The same records give the same bytes, so their SHA-256 can pin a state.
 *
 * <p>It has three lines of JSON: the position in the chain of records, the configuration, and what
 * the rules need of the past. Most commands never decode the third.
 */
public final class RingState {
  private static final String TYPE = "countersign-ring-state";
  private static final String CHECK = "ring-state";
  private static final int VERSION = RestoredView.VERSION;
  private static final int HASH_OCTETS = 32;

  private RingState() {}

  /** See {@link RingPast}. Public keys are in hex, and holdings are {@code KEY/DEVICE}. */
  private record Past(
      List<RingRecord.PartyEntry> formerParties,
      Map<String, String> keyOwners,
      Map<String, Long> keysAdded,
      Map<String, Long> keysReshared,
      List<FormerKey> formerEpochs,
      List<FormerKey> replaced,
      Map<String, Octets> continuity) {}

  private record FormerKey(
      KeyRecord record, Octets recordId, List<PublicRecordEntry> families, boolean deleted) {
    static FormerKey of(Ring.KeySet key) {
      return new FormerKey(
          key.record(),
          key.recordId(),
          new EnumMap<>(key.families()).values().stream().map(PublicRecordEntry::of).toList(),
          key.deleted());
    }

    Ring.KeySet keySet() {
      return new Ring.KeySet(record, recordId, sharings(families), deleted);
    }
  }

  /** Returns the state at the ring's current record. */
  public static byte[] encode(Ring ring) {
    RingView view = ring.view();
    ByteBuffer hashes = ByteBuffer.allocate(view.hashes.size() * HASH_OCTETS);
    view.hashes.forEach(hash -> hashes.put(hash.toByteArray()));
    Head head =
        new Head(
            TYPE,
            VERSION,
            view.formatVersion,
            view.settled(),
            view.pending,
            view.past.setApart().stream().sorted().toList(),
            Octets.of(hashes.array()),
            rekeyed(view.past.offsetsFrom(), modulus -> Octets.of(modulus.toByteArray()).hex()));
    Past past =
        new Past(
            view.past.formerParties().stream().map(RingState::entry).toList(),
            rekeyed(view.past.keyOwners(), Octets::hex),
            rekeyed(view.past.keysAdded(), modulus -> Octets.of(modulus.toByteArray()).hex()),
            rekeyed(view.past.keysReshared(), modulus -> Octets.of(modulus.toByteArray()).hex()),
            view.past.formerEpochs().stream().map(FormerKey::of).toList(),
            view.replaced.stream().map(FormerKey::of).toList(),
            rekeyed(view.continuity.keys(), holding -> holding.key() + "/" + holding.device()));
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    for (Record line : List.of(head, FirstRecordV3.of(view.configuration()), past)) {
      lines.writeBytes(Json.write(line));
      lines.write('\n');
    }
    return lines.toByteArray();
  }

  /**
   * Returns the ring of a state, <b>without verifying it</b>. A state is not signed: trust its
   * source, or compare its hash with a trusted one first.
   *
   * @throws EvidenceException if it is malformed, or of a later version
   */
  public static Ring decodeTrusted(byte[] state) {
    int second = nextLine(state, 0);
    Head head = Json.read(CHECK, Arrays.copyOf(state, second), Head.class);
    if (head.formatVersion() > Versions.RECORDS) {
      throw new EvidenceException(
          CHECK, Versions.unreadable(head.formatVersion(), Versions.RECORDS));
    }
    int third = nextLine(state, second);
    Configuration content =
        Json.read(CHECK, Arrays.copyOfRange(state, second, third), FirstRecordV3.class)
            .configuration();
    long sequence = content.record().sequence();
    if (!head.type().equals(TYPE)
        || head.settled() < 0
        || head.settled() > sequence
        || head.hashes().length() != (sequence + 1) * HASH_OCTETS
        || third == state.length
        || state[state.length - 1] != '\n') {
      throw damaged();
    }
    byte[] rest = Arrays.copyOfRange(state, third, state.length);
    Lazy<Past> past = new Lazy<>(() -> Json.read(CHECK, rest, Past.class));
    return new Ring(
        new RingView(
            new RestoredView(
                head,
                content,
                hashes(head),
                keys(content.record()),
                Lazy.list(() -> past.get().replaced().stream().map(FormerKey::keySet).toList()),
                past(head, past),
                new Continuity(
                    Lazy.map(() -> rekeyed(past.get().continuity(), RingState::holding))))));
  }

  private static RingPast past(Head head, Lazy<Past> past) {
    return new RingPast(
        Lazy.list(() -> past.get().formerParties().stream().map(PartyIndex::read).toList()),
        Lazy.map(() -> rekeyed(past.get().keyOwners(), RingState::octets)),
        Set.copyOf(head.setApart()),
        Lazy.map(() -> rekeyed(past.get().keysAdded(), RingState::modulus)),
        Lazy.map(() -> rekeyed(past.get().keysReshared(), RingState::modulus)),
        head.offsetsFrom() == null ? Map.of() : rekeyed(head.offsetsFrom(), RingState::modulus),
        Lazy.list(() -> past.get().formerEpochs().stream().map(FormerKey::keySet).toList()),
        Set.of(),
        List.of());
  }

  private static List<Octets> hashes(Head head) {
    byte[] all = head.hashes().toByteArray();
    List<Octets> hashes = new ArrayList<>();
    for (int at = 0; at < all.length; at += HASH_OCTETS) {
      hashes.add(Octets.of(Arrays.copyOfRange(all, at, at + HASH_OCTETS)));
    }
    return List.copyOf(hashes);
  }

  private static Map<String, Ring.KeySet> keys(RingRecord record) {
    Map<String, Ring.KeySet> keys = new LinkedHashMap<>();
    for (RingRecord.KeyEntry entry : record.keys()) {
      Jws jws = Jws.parse(entry.record(), KeyRecord.TYPE, KeyRecord.MAX_CHARS);
      KeyRecord key = KeySets.read(jws);
      keys.put(
          key.name(),
          new Ring.KeySet(key, jws.payloadSha256(), sharings(entry.families()), entry.deleted()));
    }
    return keys;
  }

  private static Map<Family, PublicRecord> sharings(List<PublicRecordEntry> entries) {
    Map<Family, PublicRecord> families = new EnumMap<>(Family.class);
    for (PublicRecordEntry entry : entries) {
      try {
        PublicRecord sharing = entry.toRecord();
        families.put(sharing.family(), sharing);
      } catch (CheckFailed e) {
        throw damaged();
      }
    }
    return families;
  }

  private static RingRecord.PartyEntry entry(Ring.Party party) {
    return new RingRecord.PartyEntry(
        party.name(),
        party.role().label(),
        party.address(),
        Octets.of(party.identity().spki()).hex(),
        party.agreement().hex(),
        hex(party.tls()),
        party.formerTls().map(RingState::hex).orElse(""),
        party.revoked());
  }

  private static String hex(X509Certificate certificate) {
    try {
      return Octets.of(certificate.getEncoded()).hex();
    } catch (CertificateEncodingException e) {
      throw new IllegalStateException("a parsed certificate has an encoding", e);
    }
  }

  private static Octets octets(String hex) {
    try {
      return Octets.ofHex(hex);
    } catch (IllegalArgumentException e) {
      throw damaged();
    }
  }

  private static BigInteger modulus(String hex) {
    return new BigInteger(1, octets(hex).toByteArray());
  }

  private static Continuity.Holding holding(String text) {
    int slash = text.indexOf('/');
    if (slash < 0) {
      throw damaged();
    }
    return new Continuity.Holding(text.substring(0, slash), text.substring(slash + 1));
  }

  private static <A, B, V> Map<B, V> rekeyed(Map<A, V> map, Function<A, B> key) {
    Map<B, V> result = new HashMap<>();
    map.forEach((old, value) -> result.put(key.apply(old), value));
    return result;
  }

  private static int nextLine(byte[] state, int from) {
    for (int at = from; at < state.length; at++) {
      if (state[at] == '\n') {
        return at + 1;
      }
    }
    throw damaged();
  }

  private static EvidenceException damaged() {
    return new EvidenceException(
        CHECK,
        "this is not a whole state file: write one with 'countersign ring record --state FILE'");
  }
}
