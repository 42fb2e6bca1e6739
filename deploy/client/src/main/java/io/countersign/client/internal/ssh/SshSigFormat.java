package io.countersign.client.internal.ssh;

import static io.countersign.client.internal.format.DetachedSignatures.bad;
import static io.countersign.protocol.internal.ssh.SshEncoding.ascii;
import static io.countersign.protocol.internal.ssh.SshEncoding.string;
import static io.countersign.protocol.internal.ssh.SshEncoding.strings;
import static io.countersign.protocol.internal.ssh.SshEncoding.text;

import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.format.Derived;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.FoundSignature;
import io.countersign.client.internal.format.FromDigest;
import io.countersign.client.internal.format.RebuiltInput;
import io.countersign.client.internal.format.Terms;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bouncycastle.util.Arrays;

/** The signature of {@code ssh-keygen -Y sign}, which git also uses (OpenSSH's PROTOCOL.sshsig). */
public final class SshSigFormat implements FromDigest, RebuiltInput {
  private static final String BEGIN = "-----BEGIN SSH SIGNATURE-----";
  private static final String END = "-----END SSH SIGNATURE-----";
  private static final Pattern BLOCK = Pattern.compile(BEGIN + "([^-]*+)" + END);
  private static final String DAMAGED = "the SSH signature is damaged or cut";
  private static final byte[] MAGIC = ascii("SSHSIG");
  private static final byte[] VERSION = {0, 0, 0, 1};
  private static final byte[] RESERVED = {};
  private static final String NAMESPACE = "namespace";
  private static final Pattern VALID_NAMESPACE = Pattern.compile("[!-~]{1,100}");

  /** The algorithms of the format, with their names for the message and the signature. */
  private enum Hash {
    SHA256("sha256", "rsa-sha2-256", SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256),
    SHA512("sha512", "rsa-sha2-512", SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA512),
    ED25519("sha512", SshEncoding.ED25519, SignatureAlgorithm.ED25519);

    final String label;
    final String signatureLabel;
    final SignatureAlgorithm algorithm;

    Hash(String label, String signatureLabel, SignatureAlgorithm algorithm) {
      this.label = label;
      this.signatureLabel = signatureLabel;
      this.algorithm = algorithm;
    }

    static Optional<Hash> find(Predicate<Hash> test) {
      return Stream.of(values()).filter(test).findFirst();
    }
  }

  /** What the key signs. */
  private record Message(String namespace, Hash hash, Octets digest) {
    static Message of(String namespace, Hash hash, Path document) throws IOException {
      return new Message(
          namespace, hash, DocumentDigests.hash(hash.algorithm.hashAlgorithm(), document));
    }

    static Optional<Message> parse(byte[] bytes) {
      try {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        in.get(new byte[MAGIC.length]);
        String namespace = text(in);
        string(in);
        String label = text(in);
        Octets digest = Octets.of(string(in));
        return Hash.find(hash -> hash.label.equals(label))
            .filter(hash -> hash.algorithm.digestLength() == digest.length())
            .map(hash -> new Message(namespace, hash, digest))
            .filter(message -> Arrays.areEqual(message.bytes(), bytes));
      } catch (BufferUnderflowException notOne) {
        return Optional.empty();
      }
    }

    byte[] bytes() {
      return Arrays.concatenate(
          MAGIC, strings(ascii(namespace), RESERVED, ascii(hash.label), digest.toByteArray()));
    }
  }

  @Override
  public String name() {
    return "sshsig";
  }

  @Override
  public String output(String input) {
    return input + ".sig";
  }

  @Override
  public Set<String> parameters() {
    return Set.of(NAMESPACE);
  }

  @Override
  public Set<String> choices() {
    return Set.of(NAMESPACE);
  }

  @Override
  public boolean needsCopyIfLarge(Map<String, String> stated) {
    return false;
  }

  @Override
  public Derived derive(Path file, Terms terms) throws IOException {
    String namespace = terms.require(NAMESPACE, VALID_NAMESPACE.pattern());
    Hash hash =
        Hash.find(one -> one.algorithm == terms.algorithm())
            .orElseThrow(() -> new Terms.Unusable("SSH does not allow the request's algorithm"));
    return new Derived(
        ToBeSigned.of(
            DetachedSignatures.requestName(file, "SSH signature"),
            Purposes.DOCUMENT,
            terms.algorithm(),
            Message.of(namespace, hash, file).bytes()),
        Map.of(NAMESPACE, namespace));
  }

  @Override
  public Prepared prepare(Path input, FormatOptions options) throws IOException {
    String namespace = namespace(options.parameters());
    var _ = hash(options);
    return derive(input, options.terms(Map.of(NAMESPACE, namespace))).prepared();
  }

  @Override
  public Input signingInput(Octets digest, FormatOptions options) {
    Message message = new Message(namespace(options.parameters()), hash(options), digest);
    return new Input(
        DetachedSignatures.requestName(NO_INPUT, "SSH signature"),
        Purposes.DOCUMENT,
        /* afterDocument= */ false,
        Octets.of(message.bytes()),
        Map.of(NAMESPACE, message.namespace()));
  }

  private static Hash hash(FormatOptions options) {
    options.refusePss("an SSH signature");
    return Hash.find(hash -> hash.algorithm == options.algorithm())
        .orElseThrow(() -> new FormatException("an SSH signature needs --hash sha256 or sha512"));
  }

  private static String namespace(Map<String, String> parameters) {
    String namespace = parameters.getOrDefault(NAMESPACE, "file");
    if (!VALID_NAMESPACE.matcher(namespace).matches()) {
      throw new FormatException(
          "--namespace is 1 to 100 ASCII characters without spaces, such as file or git");
    }
    return namespace;
  }

  @Override
  public void attach(
      Path input, FormatOptions options, Prepared prepared, Octets signature, OutputStream out)
      throws IOException {
    Hash hash = hash(options);
    byte[] fields =
        strings(
            SshEncoding.key(options.key().publicKey()),
            ascii(namespace(options.parameters())),
            RESERVED,
            ascii(hash.label),
            strings(ascii(hash.signatureLabel), signature.toByteArray()));
    String base64 = Base64.getEncoder().encodeToString(Arrays.concatenate(MAGIC, VERSION, fields));
    // OpenSSH wraps at 70 columns, which the JDK's encoder cannot.
    out.write(ascii(BEGIN + "\n" + base64.replaceAll(".{1,70}", "$0\n") + END + "\n"));
  }

  @Override
  public boolean recognises(byte[] head) {
    return DetachedSignatures.text(head).stripLeading().startsWith(BEGIN);
  }

  @Override
  public boolean isDetached() {
    return true;
  }

  @Override
  public List<FoundSignature> signatures(Optional<Path> document, Path signature)
      throws IOException {
    List<FoundSignature> all = new ArrayList<>();
    for (Envelope found : Envelope.readAll(signature)) {
      boolean needsMessage = document.isPresent() && found.algorithm().equals(SshEncoding.ED25519);
      all.add(
          new FoundSignature(
              found.value(),
              needsMessage ? input(found, document.orElseThrow()).content() : Optional.empty(),
              Map.of(NAMESPACE, found.namespace())));
    }
    return all;
  }

  @Override
  public String verify(
      Optional<Path> document, Path signature, PublicKey key, Map<String, String> parameters)
      throws IOException {
    Path signed = DetachedSignatures.require(document);
    String namespace = namespace(parameters);
    List<Envelope> all = Envelope.readAll(signature);
    List<Envelope> own =
        all.stream().filter(one -> one.key().equals(Octets.of(SshEncoding.key(key)))).toList();
    if (own.isEmpty()
        && all.stream().anyMatch(one -> SshCertificate.resembles(one.key().toByteArray()))) {
      throw unsupported("an SSH signature that names a certificate");
    }
    if (own.isEmpty()) {
      throw new FormatException(
          FormatException.Kind.WRONG_KEY,
          "the signature was made with another key, " + SshEncoding.fingerprint(all.get(0).key()));
    }
    List<Envelope> wanted = own.stream().filter(one -> one.namespace().equals(namespace)).toList();
    if (wanted.isEmpty()) {
      throw bad(
          "it is for the namespace '%s', not '%s'. If you expect that, give --namespace"
              .formatted(Name.printable(own.get(0).namespace()), namespace));
    }
    for (Envelope found : wanted) {
      if (!input(found, signed).isSignedBy(key, found.value())) {
        throw DetachedSignatures.changed();
      }
    }
    return "good SSH signature (%s, namespace %s)".formatted(wanted.get(0).algorithm(), namespace);
  }

  @Override
  public List<Signed> signed(Optional<Path> document, Path signature) throws IOException {
    List<Signed> all = new ArrayList<>();
    for (Envelope found : Envelope.readAll(signature)) {
      if (Hash.find(one -> one.signatureLabel.equals(found.algorithm())).isPresent()) {
        all.add(new Signed(input(found, DetachedSignatures.require(document)), found.value()));
      }
    }
    return all;
  }

  private static FormatException unsupported(String form) {
    return DetachedSignatures.unsupported(form, "verify it with 'ssh-keygen -Y verify'");
  }

  private ToBeSigned input(Envelope found, Path document) throws IOException {
    Hash hash =
        Hash.find(one -> one.label.equals(found.hash()))
            .orElseThrow(() -> unsupported("its hash function is not sha256 or sha512"));
    Hash scheme =
        Hash.find(one -> one.signatureLabel.equals(found.algorithm()))
            .orElseThrow(() ->
                unsupported("its algorithm is not rsa-sha2-256, rsa-sha2-512 or ssh-ed25519"));
    return ToBeSigned.of(
        name(),
        Purposes.DOCUMENT,
        scheme.algorithm,
        Message.of(found.namespace(), hash, document).bytes());
  }

  /** The fields of one armored block. */
  private record Envelope(
      Octets key, String namespace, String hash, String algorithm, Octets value) {
    static List<Envelope> readAll(Path file) throws IOException {
      String text = DetachedSignatures.text(DetachedSignatures.read(file));
      List<String> blocks = BLOCK.matcher(text).results().map(one -> one.group(1)).toList();
      if (blocks.isEmpty()) {
        throw bad(DAMAGED);
      }
      DetachedSignatures.requireAllRead(text, blocks.size());
      DetachedSignatures.requireWithinLimit(blocks.size());
      return blocks.stream().map(Envelope::parse).toList();
    }

    private static Envelope parse(String block) {
      try {
        String base64 = block.replaceAll("\\s", "");
        ByteBuffer in = ByteBuffer.wrap(Base64.getDecoder().decode(base64));
        byte[] start = new byte[MAGIC.length + VERSION.length];
        in.get(start);
        if (!Arrays.areEqual(start, Arrays.concatenate(MAGIC, VERSION))) {
          throw unsupported("it is not an SSH signature of version 1");
        }
        Octets key = Octets.of(string(in));
        String namespace = text(in);
        string(in);
        String hash = text(in);
        ByteBuffer signature = ByteBuffer.wrap(string(in));
        if (in.hasRemaining()) {
          throw bad(DAMAGED);
        }
        return new Envelope(key, namespace, hash, text(signature), Octets.of(string(signature)));
      } catch (IllegalArgumentException | BufferUnderflowException e) {
        throw bad(DAMAGED);
      }
    }
  }

  @Override
  public Optional<List<String>> describe(byte[] signingInput) {
    return Message.parse(signingInput)
        .map(message ->
            List.of(
                "an SSH signature of a file: check your own copy with --document FILE",
                message.hash().label + " of the file: " + message.digest().hex(),
                "namespace: " + message.namespace()));
  }

  @Override
  public Optional<Map<String, String>> choicesIn(Terms named) throws IOException {
    return named.enclosed().isEmpty()
        ? Optional.of(Map.of(NAMESPACE, namespace(Map.of())))
        : Message.parse(named.bytes()).map(message -> Map.of(NAMESPACE, message.namespace()));
  }

  @Override
  public Optional<String> objection(Terms terms) {
    return terms.require(NAMESPACE).matches("[\\w@.+:/=-]+")
        ? Optional.empty()
        : Optional.of("the namespace has characters other than letters, digits and _@.+:/=-");
  }
}
