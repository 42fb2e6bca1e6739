package io.countersign.sheets.internal;

import io.countersign.coordinator.internal.survival.AcceptedLoss;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.request.RequestKind;
import io.countersign.protocol.internal.subject.NamedFile;
import io.countersign.protocol.internal.text.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A request's kind, and one sentence on what it does, derived from what its requester signed. The
 * terminal, notifications and the console all lead with it. It is one line, and safe to display.
 *
 * @param kind such as {@code Ring change}; never the requester's text
 * @param sentence such as {@code revoke yuri}
 */
public record Headline(String kind, String sentence) {
  public static final String RING_CHANGE = "Ring change";
  public static final String KEY_CHANGE = "Key change";
  public static final String DOCUMENT = "Document";
  public static final String CERTIFICATE = "Certificate";
  public static final String CRL = "Revocation list";

  private static final int MOST_NAMES = 3;
  private static final int LONGEST_NAME = 80;
  private static final int LONGEST = 400;
  private static final Pattern WORD = Pattern.compile("[\\w.*@+-]+");

  public Headline {
    sentence = SafeText.line(sentence, LONGEST);
  }

  /** Returns what the request says without its content. */
  public static Headline of(SigningRequest request) {
    String sign = "sign " + name(NamedFile.title(request.name(), NamedFile.nameOf(request)));
    String key = KeyNames.of(request.key());
    return switch (RequestKind.of(request)) {
      case DOCUMENT, CMS -> new Headline(DOCUMENT, sign);
      case X509 -> new Headline(CERTIFICATE, sign);
      case SSH -> new Headline("SSH certificate", sign);
      case CRL -> new Headline(CRL, sign);
      case OCSP -> new Headline("OCSP response", sign);
      case CSR -> new Headline("Certificate request", sign);
      case JWS -> new Headline("JSON Web Signature", sign);
      case TIMESTAMP -> new Headline("Time stamp", sign);
      case LICENCE -> new Headline("Release", sign);
      case ADMIN ->
          request.key().equals(RingRecord.SWA)
              ? new Headline(
                  RING_CHANGE,
                  acceptedLoss(request)
                      + "sign a configuration record named "
                      + name(request.name()))
              : new Headline(KEY_CHANGE, acceptedLoss(request) + sign);
      case BATCH -> new Headline("Batch", "sign a list of documents with " + key);
      case GRANT ->
          new Headline(
              "Grant", "let " + request.requester() + " sign unseen documents with " + key);
      case UNLOCK -> new Headline("Unlock", "open the shares of " + key);
      case UNWRAP ->
          new Headline(
              "Unseal", "give " + request.requester() + " a secret that " + key + " protects");
      case SLICE -> new Headline("Slice", "sign entries of an approved batch with " + key);
      case UNKNOWN -> new Headline("Unknown request", sign);
    };
  }

  /** Returns the first words for a change that was requested with {@code --lose-key}, or none. */
  private static String acceptedLoss(SigningRequest request) {
    return acceptedLoss(AcceptedLoss.shown(request));
  }

  /** Names the admin key first, and so few others that the change itself still fits. */
  public static String acceptedLoss(List<String> keys) {
    List<String> others = keys.stream().filter(key -> !key.equals(RingRecord.SWA)).toList();
    List<String> parts = new ArrayList<>();
    if (others.size() < keys.size()) {
      parts.add(KeyNames.of(RingRecord.SWA));
    }
    if (!others.isEmpty()) {
      parts.add(Plural.form(others.size(), "key ", "keys ") + some(others, others.size()));
    }
    return parts.isEmpty()
        ? ""
        : "accept losing %s for good; ".formatted(String.join(" and ", parts));
  }

  /** Returns the headline of a request whose content has been reviewed. */
  public static Headline of(SigningRequest request, Review review) {
    return review.headline().orElseGet(() -> of(request));
  }

  public String text() {
    return kind + ": " + sentence;
  }

  /** Returns the text in rows that a terminal need not fold. */
  public List<String> rows() {
    return Page.rows(text(), "    ");
  }

  /** Quotes a requester's text unless it is one word, so that it cannot pass for the sentence. */
  public static String name(String text) {
    String cut = SafeText.line(text, LONGEST_NAME);
    return WORD.matcher(cut).matches() ? cut : SafeText.quoted(cut);
  }

  /** Lists the first few names, and counts the rest of {@code total}. */
  public static String some(List<String> names, int total) {
    int shown = Math.min(names.size(), MOST_NAMES);
    return String.join(", ", names.subList(0, shown))
        + (total > shown ? " and " + (total - shown) + " more" : "");
  }
}
