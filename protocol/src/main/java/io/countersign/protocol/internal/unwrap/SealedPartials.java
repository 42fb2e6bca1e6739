package io.countersign.protocol.internal.unwrap;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.form.MayLack;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.unlock.SealedBox;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.CombineResult;
import io.countersign.protocol.thresholdrsa.Combiner;
import io.countersign.protocol.thresholdrsa.Culprit;
import io.countersign.protocol.thresholdrsa.EncodedMessage;
import io.countersign.protocol.thresholdrsa.FrostCombiner;
import io.countersign.protocol.thresholdrsa.HeaderHash;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.ProofOfCorrectness;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of an unwrap request, or of a request with a seal: the partial decryptions or partial
 * signatures of t devices, sealed to the request's ephemeral key. Only the requester can check or
 * combine them.
 *
 * @param keyId the sharing that the attempt used
 * @param parts ascending by device
 */
public record SealedPartials(int attempt, Octets keyId, int row, List<Part> parts) {
  /** The most bytes in one sealed value. */
  public static final int MAX_SEALED = 16 * 1024;

  private static final String CHECK = "unwrap:result";
  private static final int SPKI_BYTES = 91;

  /**
   * One device's result.
   *
   * @param sealed a {@link SealedBox}, its one-time key first, that holds {@code y || c || z} or an
   *     Ed25519 partial signature
   * @param signature the device's identity signature over {@link PartialSealing#signed}
   * @param commitment the nonce commitment in the device's vote; null for an RSA key
   */
  @MayLack("commitment")
  public record Part(
      int device,
      Octets sealed,
      Octets signature,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Octets commitment) {
    /** Leaves an empty commitment out, so that an RSA key's result has no such field. */
    public Part {
      commitment = commitment == null || commitment.length() == 0 ? null : commitment;
    }
  }

  /** Combines the parts under a header that their devices have signed. */
  @FunctionalInterface
  private interface Combining {
    Opened apply(Ring.KeySet key, PublicRecord record, SessionHeader header);
  }

  /**
   * The requester's findings.
   *
   * @param root the content of the capsule or the signature, which the caller wipes; empty if a
   *     value is wrong
   * @param culprits the devices that signed a wrong value, at least one if there is no root
   */
  public record Opened(Optional<byte[]> root, List<String> culprits) {}

  public SealedPartials {
    parts = parts.stream().sorted(Comparator.comparingInt(Part::device)).toList();
  }

  /**
   * Reads what {@link #encode} wrote.
   *
   * @throws EvidenceException {@code unwrap:result}
   */
  public static SealedPartials decode(Octets json) {
    return Json.read(CHECK, json.toByteArray(), SealedPartials.class);
  }

  /** Returns the bytes that stand in place of a signature in the journal and the API. */
  public Octets encode() {
    return Octets.of(Json.write(this));
  }

  /**
   * Verifies, decrypts and combines the values of an unwrap request.
   *
   * @param recipient the private key of the document's recipient
   * @throws EvidenceException {@code unwrap:result} if they are not what t devices of the key
   *     signed for this request, which is no device's fault
   */
  public Opened open(
      Ring ring, SignedRequest request, UnwrapDocument document, AgreementKey recipient) {
    return open(
        ring,
        request,
        (key, record, header) ->
            combine(
                key,
                record,
                header,
                document.message(request.request(), record, header),
                recipient));
  }

  /**
   * Verifies, decrypts and combines the parts of a sealed signature.
   *
   * @param content the request's document
   * @param recipient the private key of the seal's recipient
   * @throws EvidenceException as for an unwrap request
   */
  public Opened open(Ring ring, SignedRequest request, Octets content, AgreementKey recipient) {
    return open(
        ring,
        request,
        (key, record, header) ->
            switch (KeyType.of(key)) {
              case RSA -> combine(key, record, header, record.encode(header), recipient);
              case ED25519 -> aggregate(key, record, header, content, recipient);
            });
  }

  private Opened open(Ring ring, SignedRequest request, Combining combining) {
    try {
      Ring.KeySet key =
          KeyEpochs.withKeyId(ring, new KeyId(keyId))
              .filter(found -> found.name().equals(request.request().key()))
              .orElseThrow(() -> new EvidenceException(CHECK, "it names unknown shares"));
      PublicRecord record = key.sharing(SigningMode.PARALLEL).orElseThrow();
      return combining.apply(key, record, header(ring, key, record, request));
    } catch (CheckFailed | IllegalArgumentException wrong) {
      throw new EvidenceException(CHECK, "it does not fit the request: " + wrong.getMessage());
    }
  }

  private Map<Integer, Octets> commitments() {
    Map<Integer, Octets> all = new HashMap<>();
    parts.forEach(part ->
        all.put(part.device(), Objects.requireNonNullElse(part.commitment(), Octets.EMPTY)));
    return all;
  }

  /** Derives the attempt's header, and requires that each device signed its value under it. */
  private SessionHeader header(
      Ring ring, Ring.KeySet key, PublicRecord record, SignedRequest request) {
    List<Integer> devices = parts.stream().map(Part::device).toList();
    if (devices.stream().anyMatch(index -> index < 1 || index > key.n())) {
      throw new EvidenceException(CHECK, "it names unknown devices");
    }
    SessionHeader header =
        new AttemptPlan(attempt, SigningMode.PARALLEL, record.keyId(), record.epoch(), row, devices)
            .header(key, request.request(), request.id());
    record.checkHeader(header);
    for (Part part : parts) {
      String name = key.device(part.device()).name();
      byte[] signed =
          PartialSealing.signed(header.hash(), part.device(), commitments(), part.sealed())
              .toByteArray();
      if (ring.party(name)
          .filter(party -> party.verify(signed, part.signature().toByteArray()))
          .isEmpty()) {
        throw new EvidenceException(CHECK, "it holds a value that " + name + " did not sign");
      }
    }
    return header;
  }

  private Opened combine(
      Ring.KeySet key,
      PublicRecord record,
      SessionHeader header,
      EncodedMessage message,
      AgreementKey recipient) {
    List<PartialSignature> partials = new ArrayList<>();
    Map<Integer, ProofOfCorrectness> proofs = new HashMap<>();
    List<Integer> wrong = new ArrayList<>();
    int k = record.modulusOctets();
    for (Part part : parts) {
      byte[] plain = unseal(part, header.hash(), recipient).orElseGet(() -> new byte[0]);
      try {
        partials.add(PartialSignature.decode(record, part.device(), slice(plain, 0, k)));
        proofs.put(part.device(), ProofOfCorrectness.decode(record, slice(plain, k, plain.length)));
      } catch (CheckFailed unreadable) {
        wrong.add(part.device());
      } finally {
        Arrays.fill(plain, (byte) 0);
      }
    }
    if (wrong.isEmpty()) {
      Combiner combiner = new Combiner(record, Engines.best().publicPower());
      if (combiner.combine(header, message, partials) instanceof CombineResult.Combined root) {
        return new Opened(Optional.of(root.signature().octets().toByteArray()), List.of());
      }
      combiner
          .blame(header, message, partials, proofs)
          .culprits()
          .forEach(c -> wrong.add(c.device()));
    }
    return blamed(key, wrong);
  }

  private Opened aggregate(
      Ring.KeySet key,
      PublicRecord record,
      SessionHeader header,
      Octets message,
      AgreementKey recipient) {
    Map<Integer, Octets> partials = new HashMap<>();
    for (Part part : parts) {
      partials.put(
          part.device(),
          unseal(part, header.hash(), recipient).map(Octets::of).orElse(Octets.EMPTY));
    }
    CombineResult result;
    try {
      result = FrostCombiner.combine(record, commitments(), partials, Optional.of(message));
    } catch (CheckFailed unreadable) {
      return blamed(key, List.of(unreadable.culprit().orElseThrow(() -> unreadable)));
    }
    return result instanceof CombineResult.Combined made
        ? new Opened(Optional.of(made.signature().octets().toByteArray()), List.of())
        : blamed(
            key,
            ((CombineResult.BadPartials) result).culprits().stream().map(Culprit::device).toList());
  }

  private static Opened blamed(Ring.KeySet key, List<Integer> wrong) {
    if (wrong.isEmpty()) {
      throw new EvidenceException(CHECK, "all proofs hold, but the values do not combine");
    }
    return new Opened(Optional.empty(), wrong.stream().map(i -> key.device(i).name()).toList());
  }

  private static Optional<byte[]> unseal(Part part, HeaderHash header, AgreementKey recipient) {
    byte[] bytes = part.sealed().toByteArray();
    return new SealedBox(slice(bytes, 0, SPKI_BYTES), slice(bytes, SPKI_BYTES, bytes.length))
        .open(recipient, PartialSealing.context(header, part.device()));
  }

  /** Returns as much of a range as there is. */
  private static Octets slice(byte[] bytes, int from, int to) {
    int end = Math.min(to, bytes.length);
    return Octets.of(Arrays.copyOfRange(bytes, Math.min(from, end), end));
  }
}
