package io.countersign.protocol.evidence.internal.request;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A request that is approved and never signed: a {@link Batch} or a {@link Grant}. Its approvals
 * count for each {@code Use} that fits it. This class reads the content and knows what fits; it
 * does not consult the ring.
 */
public final class Mandate {
  /** The largest content, in bytes. */
  public static final int MAX_BYTES = 1024 * 1024;

  private static final int CACHED = 8;

  /** Recently read mandates by request id, because each of a batch's uses brings the whole list. */
  private static final Map<Octets, Mandate> READ = new LinkedHashMap<>(16, 0.75f, true);

  /** The number of hex digits in each half of a use's nonce. */
  private static final int HALF_NONCE = 16;

  /** What a mandate allows. */
  public sealed interface Terms permits Batch, Grant {
    /** Returns the number of documents that it covers. */
    int slots();

    /** Returns the content for the mandate's request. */
    Octets encode();
  }

  private final SignedRequest parent;
  private final Octets content;
  private final Terms terms;
  private final List<SigningRequest> entries;

  private Mandate(SignedRequest parent, Octets content, Terms terms, List<SigningRequest> entries) {
    this.parent = parent;
    this.content = content;
    this.terms = terms;
    this.entries = entries;
  }

  /** Tells whether a request is for a batch or a grant. */
  public static boolean isMandate(SigningRequest request) {
    return RequestKind.of(request).content() == RequestKind.Content.MANDATE;
  }

  /**
   * Reads the content of a mandate's request.
   *
   * @throws EvidenceException {@code mandate:parent} if the request is no mandate or is for the
   *     admin key; {@code request:digest} if the content is another's; {@code batch} or {@code
   *     grant} if the content is malformed or contradicts the request
   */
  public static Mandate of(SignedRequest parent, Octets content) {
    Mandate known;
    synchronized (READ) {
      known = READ.get(parent.id());
    }
    if (known != null && known.content.asBuffer().equals(content.asBuffer())) {
      return new Mandate(parent, known.content, known.terms, known.entries);
    }
    Mandate read = read(parent, content);
    synchronized (READ) {
      READ.put(parent.id(), read);
      if (READ.size() > CACHED) {
        READ.remove(READ.keySet().iterator().next());
      }
    }
    return read;
  }

  private static Mandate read(SignedRequest parent, Octets content) {
    SigningRequest request = parent.request();
    check(
        isMandate(request),
        "mandate:parent",
        "is for " + request.purpose() + ", no batch or grant");
    check(
        !request.key().equals(RingRecord.SWA),
        "mandate:parent",
        "the admin key signs nothing under a batch or grant");
    check(
        request.form().equals(SigningRequest.FORM_CONTENT) && content.length() <= MAX_BYTES,
        request.purpose(),
        "the content must be enclosed, and have at most 1 MiB: make smaller batches");
    byte[] bytes = content.toByteArray();
    parent.requireContent(bytes);
    if (RequestKind.of(request) == RequestKind.BATCH) {
      Batch batch = Json.read(Batch.PURPOSE, bytes, Batch.class);
      return new Mandate(parent, content, batch, requests(parent, batch));
    }
    Grant grant = Json.read(Grant.PURPOSE, bytes, Grant.class);
    check(
        grant.key().equals(request.key()) && grant.requester().equals(request.requester()),
        Grant.PURPOSE,
        "the grant must name the key and the requester of its request");
    check(
        grant.notBefore() >= request.notBefore() && grant.notAfter() <= request.notAfter(),
        Grant.PURPOSE,
        "the grant's time must lie within the validity of its request");
    return new Mandate(parent, content, grant, List.of());
  }

  private static List<SigningRequest> requests(SignedRequest parent, Batch batch) {
    List<SigningRequest> requests = new ArrayList<>();
    for (Batch.Entry entry : batch.entries()) {
      try {
        SigningRequest request = request(parent, entry, requests.size());
        entry.enclosed().ifPresent(bytes -> request.requireContent(bytes.toByteArray()));
        requests.add(request);
      } catch (EvidenceException e) {
        throw new EvidenceException(
            Batch.PURPOSE, "entry " + (requests.size() + 1) + ": " + e.getMessage());
      }
    }
    return List.copyOf(requests);
  }

  private static SigningRequest request(SignedRequest parent, Batch.Entry entry, int slot) {
    SigningRequest batch = parent.request();
    return new SigningRequest(
            SigningRequest.VERSION,
            batch.key(),
            entry.purpose(),
            entry.alg(),
            batch.mode(),
            entry.digest(),
            entry.size(),
            entry.name(),
            entry.enclosed().isPresent() ? SigningRequest.FORM_CONTENT : SigningRequest.FORM_DIGEST,
            batch.requester(),
            batch.notBefore(),
            batch.notAfter(),
            nonce(parent.id(), slot))
        .withSubject(entry.subject());
  }

  /**
   * Returns the nonce for a use. Its second half is a hash of the first and the mandate's id, so
   * the requester's signature says under which mandate the request is made. Nobody can then put an
   * older request of that requester, which people may have refused, under a grant.
   *
   * @param unique a random number for a grant; for a batch, the slot
   */
  public static String nonce(Octets parentId, long unique) {
    String first = String.format(Locale.ROOT, "%016x", unique);
    return first + tag(parentId, first);
  }

  private static String tag(Octets parentId, String first) {
    String input = "countersign/use " + parentId.hex() + " " + first;
    return Octets.of(input.getBytes(StandardCharsets.US_ASCII))
        .sha256()
        .hex()
        .substring(0, HALF_NONCE);
  }

  public SignedRequest parent() {
    return parent;
  }

  public Octets content() {
    return content;
  }

  public Terms terms() {
    return terms;
  }

  /**
   * Returns, by slot, a request that fits each entry of a batch; none for a grant. Its form is
   * {@code content} only if the list holds the document.
   */
  public List<SigningRequest> entries() {
    return entries;
  }

  /** Returns the earliest time of a use, in epoch seconds. */
  public long notBefore() {
    return terms instanceof Grant grant ? grant.notBefore() : parent.request().notBefore();
  }

  /** Returns the time by which every use must end, in epoch seconds. */
  public long notAfter() {
    return terms instanceof Grant grant ? grant.notAfter() : parent.request().notAfter();
  }

  /**
   * Requires that a request may take a slot. It does not check that the slot is free.
   *
   * @throws EvidenceException {@code mandate:foreign}, {@code mandate:slot}, {@code mandate:entry},
   *     {@code mandate:purpose}, {@code mandate:validity}
   */
  public void requireFits(SigningRequest use, int slot) {
    SigningRequest asked = parent.request();
    String kind = asked.purpose();
    check(
        !use.hasSeal(),
        "mandate:purpose",
        "no " + kind + " covers a sealed request: ask for it alone");
    check(
        use.requester().equals(asked.requester()) && use.key().equals(asked.key()),
        "mandate:foreign",
        "the " + kind + " is for requester " + asked.requester() + " and key " + asked.key());
    check(
        use.nonce().endsWith(tag(parent.id(), use.nonce().substring(0, HALF_NONCE))),
        "mandate:foreign",
        "the request was not made under this " + kind);
    check(
        slot >= 0 && slot < terms.slots(),
        "mandate:slot",
        "the " + kind + " covers " + terms.slots() + " signatures and no more: ask for a new one");
    if (terms instanceof Batch && Slice.isOrder(use)) {
      List<Integer> slots = Slice.slots(use);
      check(
          slots.contains(slot)
              && slots.size() > 1
              && slots.size() <= Slice.MAX_ENTRIES
              && slots.getLast() < terms.slots()
              && use.name().equals(Slice.name(parent.id(), slots.getFirst(), slots.size())),
          "mandate:slot",
          "a slice must name 2 to " + Slice.MAX_ENTRIES + " entries of its batch");
    } else if (terms instanceof Batch batch) {
      check(
          batch.entries().get(slot).describes(use),
          "mandate:entry",
          "the request is not for entry " + (slot + 1) + " of the batch");
    } else if (terms instanceof Grant grant) {
      check(
          grant.purposes().contains(use.purpose()),
          "mandate:purpose",
          "the grant is for " + String.join(", ", grant.purposes()) + ", not for " + use.purpose());
    }
    check(
        use.notBefore() >= notBefore() && use.notAfter() <= notAfter(),
        "mandate:validity",
        "the request's validity must lie within that of the %s, %s to %s"
            .formatted(
                kind, Instant.ofEpochSecond(notBefore()), Instant.ofEpochSecond(notAfter())));
  }

  /**
   * Requires a purpose that a mandate may cover: any that a key can have, except admin and unwrap.
   */
  static void requireUsable(String purpose, String kind) {
    check(
        RequestKind.of(purpose).isCoverable(),
        kind,
        "a " + kind + " cannot cover the purpose '" + Name.printable(purpose) + "'");
  }

  private static void check(boolean holds, String check, String detail) {
    if (!holds) {
      throw new EvidenceException(check, detail);
    }
  }
}
