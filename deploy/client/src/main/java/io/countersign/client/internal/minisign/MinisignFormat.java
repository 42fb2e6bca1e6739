package io.countersign.client.internal.minisign;

import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.PendingRequests;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.format.AttachedParts;
import io.countersign.client.internal.format.Derived;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.FormatText;
import io.countersign.client.internal.format.FoundSignature;
import io.countersign.client.internal.format.RebuiltInput;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.format.Terms;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.digests.Blake2bDigest;
import org.bouncycastle.crypto.io.DigestOutputStream;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.bouncycastle.util.Arrays;

/**
 * A minisign signature. It takes two requests: for the file's BLAKE2b hash, and then for that
 * signature with the trusted comment.
 */
public final class MinisignFormat implements SignatureFormat, RebuiltInput {
  public static final String NAME = "minisign";
  private static final String UNTRUSTED = "untrusted comment: ";
  private static final String TRUSTED = "trusted comment: ";
  private static final String TIME = "timestamp:";
  private static final byte[] KEY = {'E', 'd'};
  private static final byte[] PREHASHED = {'E', 'D'};
  private static final int PREFIX_BYTES = 10;
  private static final int VALUE_BYTES = Ed25519Keys.SIGNATURE_BYTES;

  /** Approvers' sheets recognise a comment in a request of fewer bytes. */
  private static final int REQUEST_BYTES = 1024;

  private static final int MAX_COMMENT_BYTES = 900;
  private static final Pattern KEY_LINE =
      Pattern.compile("\\s*+(?:untrusted comment:.*+\\s++)?(RW[A-Za-z0-9+/]{54})\\s*+");

  /** Returns the file of a public key. */
  public static String keyFile(SigningKey key) {
    return UNTRUSTED
        + "minisign public key "
        + HexFormat.of().withUpperCase().formatHex(Arrays.reverse(id(key)))
        + "\n"
        + base64(Arrays.concatenate(KEY, id(key), raw(key.publicKey())))
        + "\n";
  }

  /** Reads such a file, or its second line. */
  public static Optional<PublicKey> readKey(String text) {
    return Optional.of(KEY_LINE.matcher(text))
        .filter(Matcher::matches)
        .map(line -> Base64.getDecoder().decode(line.group(1)))
        .map(bytes -> Ed25519Keys.of(Arrays.copyOfRange(bytes, PREFIX_BYTES, bytes.length)));
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public String output(String input) {
    return input + ".minisig";
  }

  @Override
  public Set<String> parameters() {
    return Set.of(Prepared.COMMENT);
  }

  @Override
  public Set<String> choices() {
    return Prepared.COMMENT_PART.keySet();
  }

  @Override
  public boolean needsCopyIfLarge(Map<String, String> stated) {
    return !stated.equals(Prepared.COMMENT_PART);
  }

  /** The second request's bytes cannot be made without the key, so they are verified instead. */
  @Override
  public Derived derive(Path file, Terms terms) throws IOException {
    if (terms.algorithm() != SignatureAlgorithm.ED25519) {
      throw new Terms.Unusable("minisign does not allow the request's algorithm");
    }
    if (!terms.parameters().equals(Prepared.COMMENT_PART)) {
      return new Derived(message(file), Map.of());
    }
    byte[] enclosed =
        terms
            .enclosed()
            .orElseThrow(() -> new Terms.Unusable("the request does not enclose the comment"))
            .toByteArray();
    if (!isCommentFor(enclosed, terms.key(), file)) {
      throw new FormatException("the comment does not follow a signature of " + file);
    }
    return new Derived(
        ToBeSigned.of(NAME, Purposes.DOCUMENT, terms.algorithm(), enclosed), Prepared.COMMENT_PART);
  }

  @Override
  public Prepared prepare(Path input, FormatOptions options) throws IOException {
    var _ = raw(options.key().publicKey());
    String comment = TIME + options.time().getEpochSecond() + afterTime(input);
    Optional<String> own = options.parameter(Prepared.COMMENT);
    if (own.isPresent()
        && (!isLine(own.get())
            || own.get().getBytes(StandardCharsets.UTF_8).length > MAX_COMMENT_BYTES)) {
      throw new FormatException(
          "--trusted-comment takes one line of 1 to 900 bytes, without invisible characters other than tabs");
    }
    return derive(input, options.terms(Map.of()))
        .prepared()
        .withState(Map.of(Prepared.COMMENT, own.orElse(comment)));
  }

  /**
   * Returns true if the comment in a second request's bytes has only a time and the file's name.
   */
  public static boolean hasDefaultComment(byte[] message, Path file) {
    int start = Math.min(VALUE_BYTES, message.length);
    return new String(message, start, message.length - start, StandardCharsets.UTF_8)
        .matches(TIME + "[0-9]{1,12}" + Pattern.quote(afterTime(file)));
  }

  private static String afterTime(Path input) {
    return "\tfile:" + PendingRequests.printable(String.valueOf(input.getFileName())) + "\thashed";
  }

  private static boolean isLine(String text) {
    return !text.isEmpty() && text.codePoints().allMatch(c -> c == '\t' || !Name.isControl(c));
  }

  private static ToBeSigned message(Path document) throws IOException {
    try (DigestOutputStream hash = new DigestOutputStream(new Blake2bDigest())) {
      Files.copy(document, hash);
      return ToBeSigned.of(
          DetachedSignatures.requestName(document, NAME),
          Purposes.DOCUMENT,
          SignatureAlgorithm.ED25519,
          hash.getDigest());
    }
  }

  /**
   * @param signature both signatures
   */
  @Override
  public void attach(
      Path input, FormatOptions options, Prepared prepared, Octets signature, OutputStream out)
      throws IOException {
    byte[] both = signature.toByteArray();
    out.write(
        String.join(
                "\n",
                UNTRUSTED + "signature of the Countersign key " + options.key().name(),
                base64(
                    Arrays.concatenate(
                        PREHASHED, id(options.key()), Arrays.copyOf(both, VALUE_BYTES))),
                TRUSTED + prepared.state(Prepared.COMMENT),
                base64(Arrays.copyOfRange(both, VALUE_BYTES, both.length)),
                "")
            .getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public AttachedParts attachedParts(Path result, FormatOptions given, Octets signature)
      throws IOException {
    List<String> lines = lines(result);
    return new AttachedParts(
        List.of(),
        Map.of(Prepared.COMMENT, lines.get(2).substring(TRUSTED.length())),
        Octets.of(decoded(lines.get(3), VALUE_BYTES)));
  }

  @Override
  public boolean recognises(byte[] head) {
    return DetachedSignatures.text(head).stripLeading().startsWith(UNTRUSTED);
  }

  @Override
  public boolean isDetached() {
    return true;
  }

  @Override
  public List<FoundSignature> signatures(Optional<Path> document, Path signature)
      throws IOException {
    List<String> lines = lines(signature);
    byte[] value = value(lines);
    byte[] comment = lines.get(2).substring(TRUSTED.length()).getBytes(StandardCharsets.UTF_8);
    return List.of(
        new FoundSignature(
            Octets.of(value),
            document.isPresent() ? message(document.get()).content() : Optional.empty()),
        new FoundSignature(
            Octets.of(decoded(lines.get(3), VALUE_BYTES)),
            Optional.of(Octets.of(Arrays.concatenate(value, comment)))));
  }

  @Override
  public String verify(
      Optional<Path> document, Path signature, PublicKey key, Map<String, String> parameters)
      throws IOException {
    List<String> lines = lines(signature);
    byte[] value = value(lines);
    if (!message(DetachedSignatures.require(document)).isSignedBy(key, Octets.of(value))) {
      throw DetachedSignatures.bad(
          "the document or the signature was changed, or another key made it");
    }
    byte[] comment = lines.get(2).substring(TRUSTED.length()).getBytes(StandardCharsets.UTF_8);
    if (!Ed25519Keys.verify(
        raw(key), Arrays.concatenate(value, comment), decoded(lines.get(3), VALUE_BYTES))) {
      throw DetachedSignatures.bad("its trusted comment was changed");
    }
    String wanted = parameters.get(Prepared.COMMENT);
    if (wanted != null && !lines.get(2).equals(TRUSTED + wanted)) {
      throw DetachedSignatures.bad("it has another trusted comment");
    }
    return "good minisign signature";
  }

  @Override
  public Optional<List<String>> describe(byte[] signingInput) {
    if (signingInput.length <= VALUE_BYTES || signingInput.length >= REQUEST_BYTES) {
      return Optional.empty();
    }
    byte[] value = Arrays.copyOf(signingInput, VALUE_BYTES);
    byte[] rest = Arrays.copyOfRange(signingInput, VALUE_BYTES, signingInput.length);
    String comment = new String(rest, StandardCharsets.UTF_8);
    boolean usual = comment.startsWith(TIME);
    return usual || (isUtf8(rest) && isLine(comment) && resemblesSignature(value))
        ? Optional.of(
            List.of(
                "the trusted comment of a minisign signature",
                // Without a label, a comment could pass for one of the sheet's warnings.
                usual ? comment : TRUSTED + comment,
                "it follows these bytes: " + base64(value)))
        : Optional.empty();
  }

  /** A signature is a point and a number of 253 bits, and in practice never text. */
  private static boolean resemblesSignature(byte[] value) {
    return (value[VALUE_BYTES - 1] & 0xe0) == 0
        && !isUtf8(value)
        && Ed25519.validatePublicKeyPartial(value, 0);
  }

  private static boolean isUtf8(byte[] bytes) {
    return Arrays.areEqual(
        bytes, new String(bytes, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public Optional<Map<String, String>> choicesIn(Terms named) throws IOException {
    return named.algorithm() == SignatureAlgorithm.ED25519
        ? Optional.of(named.bytes().length > VALUE_BYTES ? Prepared.COMMENT_PART : Map.of())
        : Optional.empty();
  }

  @Override
  public Optional<String> objection(Terms terms) {
    byte[] signed = terms.bytes();
    return signed.length <= VALUE_BYTES
            || FormatText.plain(Arrays.copyOfRange(signed, VALUE_BYTES, signed.length))
                .filter(MinisignFormat::isLine)
                .isPresent()
        ? Optional.empty()
        : Optional.of("the trusted comment is not one line of text");
  }

  /** Returns true if the bytes are the key's signature of the document, and then a comment. */
  static boolean isCommentFor(byte[] signingInput, PublicKey key, Path document)
      throws IOException {
    return Ed25519Keys.isEd25519(key)
        && new MinisignFormat().describe(signingInput).isPresent()
        && message(document).isSignedBy(key, Octets.of(Arrays.copyOf(signingInput, VALUE_BYTES)));
  }

  /** Returns the file's signature. That of the trusted comment has a request of its own. */
  @Override
  public List<Signed> signed(Optional<Path> document, Path signature) throws IOException {
    return List.of(
        new Signed(
            message(DetachedSignatures.require(document)), Octets.of(value(lines(signature)))));
  }

  private static List<String> lines(Path signature) throws IOException {
    List<String> lines =
        new String(DetachedSignatures.read(signature), StandardCharsets.UTF_8)
            .lines()
            .filter(line -> !line.isBlank())
            .toList();
    if (lines.stream().filter(line -> line.startsWith(TRUSTED)).count() > 1) {
      throw DetachedSignatures.several("minisign signatures");
    }
    if (lines.size() == 2 && lines.get(1).strip().matches("RW[A-Za-z0-9+/]{97}=")) {
      throw DetachedSignatures.unsupported("it has no trusted comment", "verify it with signify");
    }
    if (lines.size() != 4 || !lines.get(2).startsWith(TRUSTED)) {
      throw damaged();
    }
    return lines;
  }

  private static byte[] value(List<String> lines) {
    byte[] first = decoded(lines.get(1), PREFIX_BYTES + VALUE_BYTES);
    if (!Arrays.areEqual(Arrays.copyOf(first, PREHASHED.length), PREHASHED)) {
      throw DetachedSignatures.unsupported(
          "it is in minisign's legacy format", "verify it with minisign");
    }
    return Arrays.copyOfRange(first, PREFIX_BYTES, first.length);
  }

  /** Returns the key id as files store it. A key that minisign did not make derives its id. */
  private static byte[] id(SigningKey key) {
    return key.minisignId()
        .map(id -> Arrays.reverse(HexFormat.of().parseHex(id)))
        .orElseGet(() ->
            Arrays.copyOf(Octets.of(raw(key.publicKey())).sha256().toByteArray(), Long.BYTES));
  }

  private static byte[] raw(PublicKey key) {
    if (!Ed25519Keys.isEd25519(key)) {
      throw new FormatException(
          "minisign needs an Ed25519 key: make one with 'countersign key add NAME --type ed25519 --as minisign'");
    }
    return Ed25519Keys.raw(key);
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static byte[] decoded(String line, int length) {
    try {
      return Optional.of(Base64.getDecoder().decode(line.strip()))
          .filter(bytes -> bytes.length == length)
          .orElseThrow(MinisignFormat::damaged);
    } catch (IllegalArgumentException e) {
      throw damaged();
    }
  }

  private static FormatException damaged() {
    return DetachedSignatures.bad("the minisign signature is damaged or cut");
  }
}
