package io.countersign.client.internal.openpgp;

import io.countersign.client.FormatException;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;

/**
 * Holds the packets of one OpenPGP certificate in their order, and knows which signatures are the
 * key's own. A <em>part</em> is any packet but a signature: the primary key, a user ID, a photo, a
 * subkey, or an unknown one. Everything stays as it was read, except {@link LocalPackets} and
 * duplicates.
 */
final class CertificateParts {
  /** Larger photos are left out of {@link #selfSigned}, because the ring's copy is limited. */
  private static final int MAX_PHOTO_BYTES = 32 * 1024;

  private final KeyPacket first;
  private final PGPPublicKey primary;

  /**
   * Each part's signatures. A verified one is keyed by its signed fields, so that copies with
   * altered unhashed areas count once. Any other is keyed by its body.
   */
  private final Map<KeyPacket, Map<Octets, Entry>> parts = new LinkedHashMap<>();

  /** A signature packet, with its parsed form if it is verified. */
  private record Entry(KeyPacket packet, Optional<PGPSignature> verified) {
    Octets identity() {
      return verified.map(one -> Octets.of(one.getSignatureTrailer())).orElse(packet.body());
    }
  }

  private CertificateParts(KeyPacket first) {
    this.first = first;
    this.primary = first.key().orElseThrow();
    entries(first);
  }

  /** Joins the copies of each key, and skips primary keys that cannot be read. */
  static List<CertificateParts> of(List<KeyPacket> packets) {
    Map<KeyPacket, CertificateParts> all = new LinkedHashMap<>();
    List<KeyPacket> revocations = new ArrayList<>();
    CertificateParts current = null;
    KeyPacket part = null;
    KeyPacket previous = null;
    for (KeyPacket packet : LocalPackets.removedFrom(packets)) {
      if (packet.tag() == PacketTags.PUBLIC_KEY) {
        current =
            packet.key().isPresent() ? all.computeIfAbsent(packet, CertificateParts::new) : null;
      }
      if (packet.isKeyRevocation()) {
        revocations.add(packet);
      }
      if (current != null && packet.tag() != PacketTags.SIGNATURE) {
        current.entries(packet);
        previous = packet;
        part = packet.canBeSigned() ? packet : part;
      } else if (current != null && part != null && previous != null) {
        current.read(packet, part, previous);
      }
    }
    all.values().forEach(one -> one.revoke(revocations, all.values()));
    return List.copyOf(all.values());
  }

  /**
   * Adds a signature to the part that it verifies for, or else leaves it where it was.
   *
   * @param part the last key, user ID or photo before it
   * @param previous the last part before it, which may be an unknown packet
   */
  private void read(KeyPacket signature, KeyPacket part, KeyPacket previous) {
    // A revocation certificate at the end of a file may belong to another key.
    if (!offer(part, signature, primary) && (!signature.isKeyRevocation() || part.equals(first))) {
      add(previous, new Entry(signature, Optional.empty()));
    }
  }

  private void revoke(List<KeyPacket> revocations, Collection<CertificateParts> known) {
    List<PGPSignature> direct = signatures(first);
    for (CertificateParts other : known) {
      if (other.first.equals(first)
          || direct.stream().anyMatch(one -> SelfSignatures.designates(one, other.primary))) {
        revocations.forEach(one -> offer(first, one, other.primary));
      }
    }
  }

  /** Adds the signature, and returns true, if the signer has made it over this part. */
  private boolean offer(KeyPacket part, KeyPacket signature, PGPPublicKey signer) {
    Optional<PGPSignature> verified =
        signature.signature().filter(one -> SelfSignatures.holds(one, signer, first, part));
    verified.ifPresent(any -> add(part, new Entry(signature, verified)));
    return verified.isPresent();
  }

  private Map<Octets, Entry> entries(KeyPacket part) {
    return parts.computeIfAbsent(part, added -> new LinkedHashMap<>());
  }

  private void add(KeyPacket part, Entry entry) {
    entries(part)
        .merge(
            entry.identity(),
            entry,
            (kept, copy) ->
                copy.verified().isPresent()
                        && (kept.verified().isEmpty()
                            || isBetter(part, copy.verified().get(), kept.verified().get()))
                    ? copy
                    : kept);
  }

  private boolean isBetter(KeyPacket part, PGPSignature copy, PGPSignature kept) {
    return isIntact(part, copy)
        && (!isIntact(part, kept)
            || (isAgreedWithSha1(part, kept) && !isAgreedWithSha1(part, copy)));
  }

  private boolean isAgreedWithSha1(KeyPacket part, PGPSignature binding) {
    return part.tag() == PacketTags.PUBLIC_SUBKEY
        && SelfSignatures.hasSha1BackSignature(binding, primary, part.key().orElseThrow());
  }

  /**
   * Returns true if a revocation has no unknown critical subpacket, or a binding has its
   * back-signature. Anybody can spoil either in a copy's unhashed area.
   */
  private boolean isIntact(KeyPacket part, PGPSignature one) {
    return SelfSignatures.isRevocation(one)
        ? SelfSignatures.isUnderstood(one)
        : isAgreed(part, one);
  }

  /** Returns true if the part is a subkey, and the binding has its back-signature. */
  boolean isAgreed(KeyPacket part, PGPSignature binding) {
    return part.key()
        .filter(key -> SelfSignatures.hasBackSignature(binding, primary, key))
        .isPresent();
  }

  /**
   * Returns this copy's packets, and after them in each part those that only the other has. A
   * self-signature with SHA-1 goes if the union brings it a successor.
   */
  CertificateParts union(CertificateParts other) {
    if (!other.first.equals(first)) {
      throw new FormatException("these are two different OpenPGP keys: export only one");
    }
    List<CertificateParts> sources = List.of(this, other);
    CertificateParts both = new CertificateParts(first);
    for (CertificateParts source : sources) {
      source.parts.forEach((part, all) -> {
        both.entries(part);
        all.values().forEach(one -> both.add(part, one));
      });
    }
    both.parts.forEach((part, all) -> {
      for (PGPSignature weak : both.supersededSha1(part)) {
        PGPSignature newest = both.binding(part).orElseThrow();
        if (sources.stream().noneMatch(one -> one.has(part, weak) && one.has(part, newest))) {
          all.remove(Octets.of(weak.getSignatureTrailer()));
        }
      }
    });
    return both;
  }

  private boolean has(KeyPacket part, PGPSignature one) {
    return parts.getOrDefault(part, Map.of()).containsKey(Octets.of(one.getSignatureTrailer()));
  }

  /**
   * Returns a copy with further signatures.
   *
   * @param additions each a part, and a signature over it
   * @param assumed true to take the signatures for the key's own, without verifying them
   */
  CertificateParts with(List<Map.Entry<KeyPacket, KeyPacket>> additions, boolean assumed) {
    CertificateParts added = new CertificateParts(first);
    for (Map.Entry<KeyPacket, KeyPacket> one : additions) {
      if (assumed) {
        added.add(one.getKey(), new Entry(one.getValue(), one.getValue().signature()));
      } else {
        added.read(one.getValue(), one.getKey(), one.getKey());
      }
    }
    return union(added);
  }

  KeyPacket first() {
    return first;
  }

  /** Returns the parts of one type that the primary key has signed. */
  List<KeyPacket> signedParts(int tag) {
    return parts.keySet().stream()
        .filter(part -> part.tag() == tag && !signatures(part).isEmpty())
        .toList();
  }

  /** Returns a part's verified signatures from the oldest to the newest. */
  List<PGPSignature> signatures(KeyPacket part) {
    return parts.getOrDefault(part, Map.of()).values().stream()
        .flatMap(one -> one.verified().stream())
        .sorted(Comparator.comparing(PGPSignature::getCreationTime))
        .toList();
  }

  /** Returns a part's newest self-signature that is no revocation. */
  Optional<PGPSignature> binding(KeyPacket part) {
    return signatures(part).stream()
        .filter(one -> !SelfSignatures.isRevocation(one))
        .reduce((older, newer) -> newer);
  }

  /**
   * Returns a part's superseded signatures that use SHA-1: a strict verifier may refuse the whole
   * file for those. Revocations and the naming of a revoker are never superseded.
   */
  private List<PGPSignature> supersededSha1(KeyPacket part) {
    List<PGPSignature> superseded = new ArrayList<>();
    List<PGPSignature> weak = new ArrayList<>();
    for (PGPSignature one : signatures(part)) {
      if (SelfSignatures.isRevocation(one) || SelfSignatures.namesRevoker(one)) {
        continue;
      }
      if (SelfSignatures.usesSha1(one) || isAgreedWithSha1(part, one)) {
        weak.add(one);
      } else {
        superseded.addAll(weak);
        weak.clear();
      }
    }
    return superseded;
  }

  /** Returns all packets as they were read. User IDs and photos come before the first subkey. */
  byte[] encoded() {
    ByteArrayOutputStream front = new ByteArrayOutputStream();
    ByteArrayOutputStream subkeys = new ByteArrayOutputStream();
    ByteArrayOutputStream out = front;
    for (Map.Entry<KeyPacket, Map<Octets, Entry>> one : parts.entrySet()) {
      KeyPacket part = one.getKey();
      if (part.canBeSigned()) {
        out = part.tag() == PacketTags.PUBLIC_SUBKEY ? subkeys : front;
      }
      Stream.concat(Stream.of(part), one.getValue().values().stream().map(Entry::packet))
          .distinct()
          .map(KeyPacket::asRead)
          .forEachOrdered(out::writeBytes);
    }
    front.writeBytes(subkeys.toByteArray());
    return front.toByteArray();
  }

  /** Returns the primary key and the parts that it has signed, with only verified signatures. */
  byte[] selfSigned() throws IOException {
    List<KeyPacket> all = new ArrayList<>(List.of(first));
    all.addAll(signedParts(PacketTags.USER_ID));
    signedParts(PacketTags.USER_ATTRIBUTE).stream()
        .filter(photo -> photo.body().length() <= MAX_PHOTO_BYTES)
        .forEach(all::add);
    all.addAll(signedParts(PacketTags.PUBLIC_SUBKEY));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (KeyPacket part : all) {
      out.write(part.encoded());
      List<PGPSignature> superseded = supersededSha1(part);
      for (PGPSignature one : signatures(part)) {
        if (!superseded.contains(one)) {
          one.encode(out);
        }
      }
    }
    return out.toByteArray();
  }
}
