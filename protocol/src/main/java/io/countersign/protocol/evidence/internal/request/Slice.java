package io.countersign.protocol.evidence.internal.request;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Consecutive entries of a {@link Batch} that are signed in one attempt. The requester asks for
 * them with one request of purpose {@code slice}, the <em>order</em>. Its name gives the batch and
 * the slots. The first half of its nonce is a number whose bit j is set if entry j encloses its
 * document, and its content is {@link #PREFIX} followed by those documents.
 *
 * @param entries the request that each entry would be alone
 */
public record Slice(List<SigningRequest> entries) {
  public static final int MAX_ENTRIES = Long.SIZE;

  /** The most characters of its {@link #lines}, which share a log entry with the approvals. */
  public static final int MAX_LOGGED = 30 * 1024;

  /** Keeps an order's digest from being that of any file. */
  public static final String PREFIX = "countersign/slice\0";

  private static final Pattern NAME = Pattern.compile("entries (\\d{1,4}) to (\\d{1,4}) of .*");

  /**
   * The audit log's line for one signature. The file's hash is empty if the request names no file.
   */
  public record Line(String id, String purpose, String digest, String fileSha256, String name) {
    public static Line of(Octets id, SigningRequest request) {
      String file = request.subject() == null ? "" : request.subject().sha256();
      return new Line(id.hex(), request.purpose(), request.digest(), file, request.name());
    }

    public static Line parse(String text) {
      String[] parts = text.split(" ", 5);
      return new Line(parts[0], parts[1], parts[2], parts[3], URLDecoder.decode(parts[4], UTF_8));
    }

    public String text() {
      return String.join(" ", id, purpose, digest, fileSha256, URLEncoder.encode(name, UTF_8));
    }
  }

  public static boolean isOrder(SigningRequest request) {
    return RequestKind.of(request) == RequestKind.SLICE;
  }

  /** Returns the name of the order for some slots. People count entries from 1. */
  public static String name(Octets batch, int first, int count) {
    return "entries " + (first + 1) + " to " + (first + count) + " of batch " + batch.hex();
  }

  /** Returns the slots that an order names, or none if its name has another form. */
  public static List<Integer> slots(SigningRequest order) {
    return IntStream.range(first(order), number(order, 2)).boxed().toList();
  }

  public static int first(SigningRequest order) {
    return Math.max(0, number(order, 1) - 1);
  }

  /** Returns the first or second number in an order's name, or 0. */
  private static int number(SigningRequest order, int group) {
    Matcher name = NAME.matcher(order.name());
    return name.matches() ? Integer.parseInt(name.group(group)) : 0;
  }

  /** Returns the entries of an order that has passed {@link Mandate#requireFits}. */
  public static Slice of(Mandate batch, SigningRequest order) {
    return new Slice(slots(order).stream().map(slot -> entry(batch, order, slot)).toList());
  }

  /** Returns the entry in one of those slots. */
  public static SigningRequest entry(Mandate batch, SigningRequest order, int slot) {
    long enclosed = Long.parseUnsignedLong(order.nonce(), 0, 2 * Long.BYTES, 16);
    return batch.entries().get(slot).enclosing((enclosed >>> (slot - first(order)) & 1) != 0);
  }

  /** Returns an entry's id, which the same request also has when it is sent alone. */
  public static Octets id(SigningRequest entry) {
    return Octets.of(Json.write(entry)).sha256();
  }

  public List<String> lines() {
    return entries.stream().map(entry -> Line.of(id(entry), entry).text()).toList();
  }

  /**
   * Splits an order's content into each entry's document, if it is enclosed.
   *
   * @throws EvidenceException {@code request:digest} if the prefix or the length is wrong
   */
  public List<Optional<Octets>> documents(Octets content) {
    ByteBuffer rest = content.asBuffer();
    boolean prefixed = next(rest, PREFIX.length()).equals(Octets.of(PREFIX.getBytes(UTF_8)));
    List<Optional<Octets>> documents = new ArrayList<>();
    for (SigningRequest entry : entries) {
      boolean enclosed = entry.form().equals(SigningRequest.FORM_CONTENT);
      documents.add(enclosed ? Optional.of(next(rest, entry.size())) : Optional.empty());
    }
    if (!prefixed || rest.hasRemaining()) {
      throw new EvidenceException("request:digest", "the content is not that of the entries");
    }
    return documents;
  }

  /** A document that is cut short fails the check of its digest. */
  private static Octets next(ByteBuffer rest, long length) {
    byte[] bytes = new byte[Math.clamp(length, 0, rest.remaining())];
    rest.get(bytes);
    return Octets.of(bytes);
  }
}
