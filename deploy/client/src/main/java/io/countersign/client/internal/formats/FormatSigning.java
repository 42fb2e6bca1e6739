package io.countersign.client.internal.formats;

import io.countersign.client.FileFormat;
import io.countersign.client.FormatException;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.PendingRequests;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.format.Terms;
import io.countersign.client.internal.format.WithEvidence;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The two halves of signing one file in a format. Another process may run the second. */
public final class FormatSigning {

  /** A time stamp comes from an authority, and not from signing a file. */
  private static final String ONLY_VERIFIED = "timestamp";

  private final SignatureFormat format;
  private final FormatOptions options;
  private final Path input;
  private @Nullable FileDigest digest;

  /**
   * @param now the signing time, unless a request is resumed
   * @throws FormatException if the format, an option or the certificate does not fit
   */
  public FormatSigning(FileFormat wanted, SigningKey key, Path input, Instant now) {
    this.format = checked(wanted);
    this.options =
        new FormatOptions(key, wanted.algorithm(), wanted.chain(), now, wanted.options());
    this.input = input;
  }

  static SignatureFormat named(String name) {
    return Formats.all().stream()
        .filter(format -> format.name().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(() ->
            new FormatException(
                "there is no format '%s'; the formats are %s"
                    .formatted(
                        Name.printable(name),
                        Formats.all().stream()
                            .map(SignatureFormat::name)
                            .filter(known -> !known.equals(ONLY_VERIFIED))
                            .collect(Collectors.joining(", ")))));
  }

  /**
   * Returns the format's implementation.
   *
   * @throws FormatException if there is none, or it does not take one of the options
   */
  public static SignatureFormat checked(FileFormat wanted) {
    SignatureFormat format = named(wanted.name());
    Set<String> given = new TreeSet<>(wanted.options().keySet());
    if (!wanted.chain().isEmpty()) {
      given.add(FormatOptions.CERTIFICATE);
    }
    given.removeAll(format.parameters());
    if (!given.isEmpty()) {
      throw new FormatException(
          "the format %s takes no --%s: leave it out"
              .formatted(format.name(), given.iterator().next()));
    }
    return format;
  }

  /** Returns all that must stay the same between the halves, by names that a message can use. */
  public Map<String, String> subject() throws IOException {
    Map<String, String> subject = new HashMap<>();
    subject.put("the input", digest().await().under("SHA-256").hex());
    subject.put("--as", format.name());
    subject.put("--key", options.key().name());
    subject.put("--scheme or --hash", options.algorithm().label());
    if (!options.chain().isEmpty()) {
      subject.put("--certificate", fingerprints());
    }
    options.parameters().forEach((name, value) -> subject.put("--" + name, value));
    subject.remove("--" + FormatOptions.TIMESTAMP_URL);
    return subject;
  }

  private FileDigest digest() throws IOException {
    if (digest == null) {
      format.requireSize(input);
      digest = FileDigest.start(input);
    }
    return digest;
  }

  private String fingerprints() {
    List<String> all = new ArrayList<>();
    for (X509Certificate certificate : options.chain()) {
      try {
        all.add(Octets.of(certificate.getEncoded()).sha256().hex());
      } catch (java.security.cert.CertificateEncodingException e) {
        throw new FormatException("a certificate cannot be encoded: " + e.getMessage());
      }
    }
    return String.join(" ", all);
  }

  public Prepared prepare() throws IOException {
    return prepare(options.time());
  }

  /** Prepares a signature with another time than the constructor was given. */
  public Prepared prepare(Instant time) throws IOException {

    FileDigest running = digest();
    Prepared prepared;
    try {
      prepared = format.prepare(input, options.at(time));
    } catch (Terms.Unusable e) {
      throw new FormatException(input + " cannot be signed: " + e.getMessage());
    }
    Map<String, String> state = new HashMap<>(prepared.state());
    state.put(Prepared.TIME, options.at(time).time().toString());
    return new Prepared(
        prepared.toBeSigned().withSubject(describe(running.await(), prepared.parameters())), state);
  }

  private FileSubject describe(DocumentDigests file, Map<String, String> parameters) {
    String name = PendingRequests.printable(String.valueOf(input.getFileName()));
    try {
      return new FileSubject(
          name, file.size(), file.under("SHA-256").hex(), format.name(), parameters);
    } catch (IllegalArgumentException e) {
      throw new FormatException(
          "%s cannot be described to approvers (%s): correct the file or the options"
              .formatted(input, e.getMessage()));
    }
  }

  /**
   * Tries the second half without the ring. Call this before a new request is sent.
   *
   * @param folder takes temporary files; the output's, so that a lack of space shows too
   * @param authority false to leave out the time stamp, if another file has tried the authority
   */
  public void rehearse(Path folder, boolean authority) throws IOException {
    format.rehearse(input, authority ? options : options.withoutTimestamp(), folder);
  }

  /**
   * Writes the result to a file that is not published yet, and verifies it.
   *
   * @throws FormatException of kind {@code CHANGED} if it does not verify
   */
  public void attach(Prepared prepared, Octets signature, Path staged) throws IOException {
    format.attach(input, options.at(prepared.time()), prepared, signature, staged);
    EarlySync sync = new EarlySync(staged);
    try (sync) {
      // A signed copy holds what was signed, so the input need not be read again.
      verify(format.embeds() ? Optional.empty() : Optional.of(input), staged);
    } catch (FormatException e) {
      throw new FormatException(
          FormatException.Kind.CHANGED,
          "nothing is written, because the result does not verify (%s): restore the input, %sor delete the .pending file to ask again"
              .formatted(
                  e.getMessage(),
                  options.parameter(FormatOptions.TIMESTAMP_URL).isPresent()
                      ? "give another --timestamp-url, "
                      : ""));
    }
  }

  /** Returns true if the file is a valid signature of the input under the key. */
  public boolean isResult(Path file) throws IOException {
    try {
      verify(Optional.of(input), file);
      return true;
    } catch (FormatException e) {
      return false;
    }
  }

  /** Returns the input, if the result is a signed copy of it. */
  public Optional<Path> original() {
    return Optional.of(input).filter(file -> format.embeds());
  }

  /** Returns the signatures in a result that lack the time stamp which the options ask for. */
  public List<Octets> unstamped(Path result) throws IOException {
    return options.parameter(FormatOptions.TIMESTAMP_URL).isEmpty()
        ? List.of()
        : stampable(format.name(), input, result).stream()
            .filter(one -> !one.stamped())
            .map(WithEvidence.SignedBytes::signature)
            .toList();
  }

  /** Returns the signatures that a result adds to its input, if the format takes time stamps. */
  public static List<WithEvidence.SignedBytes> stampable(String name, Path input, Path result)
      throws IOException {
    SignatureFormat format = named(name);
    List<WithEvidence.SignedBytes> added = new ArrayList<>();
    if (format.parameters().contains(FormatOptions.TIMESTAMP_URL)
        && format instanceof WithEvidence reader) {
      added.addAll(signaturesIn(reader, result));
      added.removeAll(format.embeds() ? signaturesIn(reader, input) : List.of());
    }
    return added;
  }

  private static List<WithEvidence.SignedBytes> signaturesIn(WithEvidence reader, Path file)
      throws IOException {
    try {
      return reader.signedBytes(file);
    } catch (FormatException unsignedOrDamaged) {
      return List.of();
    }
  }

  private void verify(Optional<Path> document, Path file) throws IOException {
    FormatVerifier.named(format.name(), file)
        .verify(document, options.key().publicKey(), options.parameters());
  }
}
