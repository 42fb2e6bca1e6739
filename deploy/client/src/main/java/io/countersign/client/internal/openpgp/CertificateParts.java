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
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSignature;

/**
 * Groups OpenPGP packets for {@link OpenPgpCertificate} into a primary key, its user IDs and its
 * subkeys. Each part keeps only the signatures that verify.
 */
final class CertificateParts {
  private final KeyPacket first;
  private final PGPPublicKey primary;

  /**
   * Each part's signatures, keyed by their signed fields, so that copies with altered unhashed
   * areas count once.
   */
  private final Map<KeyPacket, Map<Octets, PGPSignature>> signed = new LinkedHashMap<>();

  private CertificateParts(KeyPacket first) {
    this.first = first;
    this.primary = first.key().orElseThrow();
    signed.put(first, new LinkedHashMap<>());
  }

  /** Joins the copies of each key, and skips keys that cannot be read. */
  static List<CertificateParts> of(List<KeyPacket> packets) {
    Map<KeyPacket, CertificateParts> all = new LinkedHashMap<>();
    List<PGPSignature> revocations = new ArrayList<>();
    CertificateParts current = null;
    KeyPacket part = null;
    for (KeyPacket packet : packets) {
      switch (packet.tag()) {
        case PacketTags.PUBLIC_KEY -> {
          current =
              packet.key().isPresent() ? all.computeIfAbsent(packet, CertificateParts::new) : null;
          part = packet;
        }
        case PacketTags.USER_ID, PacketTags.USER_ATTRIBUTE, PacketTags.PUBLIC_SUBKEY ->
            part = packet;
        default -> {}
      }
      PGPSignature one = packet.signature().orElse(null);
      if (one != null && one.getSignatureType() == PGPSignature.KEY_REVOCATION) {
        revocations.add(one);
      } else if (one != null && current != null && part != null) {
        current.offer(part, one, current.primary);
      }
    }
    all.values().forEach(one -> one.revoke(revocations, all.values()));
    return List.copyOf(all.values());
  }

  private void revoke(List<PGPSignature> revocations, Collection<CertificateParts> known) {
    List<PGPSignature> direct = signatures(first);
    for (CertificateParts other : known) {
      if (other.first.equals(first)
          || direct.stream().anyMatch(one -> SelfSignatures.designates(one, other.primary))) {
        revocations.forEach(one -> offer(first, one, other.primary));
      }
    }
  }

  private void offer(KeyPacket part, PGPSignature one, PGPPublicKey signer) {
    if (SelfSignatures.holds(one, signer, primary, part)) {
      add(part, one);
    }
  }

  private void add(KeyPacket part, PGPSignature one) {
    signed
        .computeIfAbsent(part, added -> new LinkedHashMap<>())
        .merge(
            Octets.of(one.getSignatureTrailer()),
            one,
            (kept, copy) -> isBetter(part, copy, kept) ? copy : kept);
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

  CertificateParts union(CertificateParts other) {
    if (!other.first.equals(first)) {
      throw new FormatException("these are two different OpenPGP keys: export only one");
    }
    CertificateParts both = new CertificateParts(first);
    for (CertificateParts source : List.of(this, other)) {
      source.signed.forEach((part, all) -> all.values().forEach(one -> both.add(part, one)));
    }
    return both;
  }

  List<KeyPacket> parts(int tag) {
    return signed.keySet().stream().filter(part -> part.tag() == tag).toList();
  }

  /** Returns a part's signatures from the oldest to the newest. */
  List<PGPSignature> signatures(KeyPacket part) {
    return signed.getOrDefault(part, Map.of()).values().stream()
        .sorted(Comparator.comparing(PGPSignature::getCreationTime))
        .toList();
  }

  /**
   * Returns a part's signatures, without superseded ones that use SHA-1: a strict verifier may
   * refuse the whole file for those. Revocations and the naming of a revoker always stay.
   */
  private List<PGPSignature> published(KeyPacket part) {
    List<PGPSignature> kept = new ArrayList<>();
    List<PGPSignature> weak = new ArrayList<>();
    for (PGPSignature one : signatures(part)) {
      kept.add(one);
      if (SelfSignatures.isRevocation(one) || SelfSignatures.namesRevoker(one)) {
        continue;
      }
      if (SelfSignatures.usesSha1(one) || isAgreedWithSha1(part, one)) {
        weak.add(one);
      } else {
        kept.removeAll(weak);
        weak.clear();
      }
    }
    return kept;
  }

  byte[] encoded() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (int tag : List.of(PacketTags.PUBLIC_KEY, PacketTags.USER_ID, PacketTags.PUBLIC_SUBKEY)) {
      for (KeyPacket part : parts(tag)) {
        out.write(part.encoded());
        for (PGPSignature one : published(part)) {
          one.encode(out);
        }
      }
    }
    return out.toByteArray();
  }
}
