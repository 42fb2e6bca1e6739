package io.countersign.client.internal.jws;

import com.nimbusds.jose.Header;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObject;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.PlainObject;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.util.Base64;
import com.nimbusds.jose.util.Base64URL;
import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.format.Derived;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.FormatText;
import io.countersign.client.internal.format.FoundSignature;
import io.countersign.client.internal.format.SignatureFormat;
import io.countersign.client.internal.format.Terms;
import io.countersign.client.internal.format.WithEvidence;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.text.MarkedText;
import io.countersign.protocol.internal.x509.MessageVerifier;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.wire.Wire;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A compact JWS that holds the document as its payload. Devices and approvers see all of it. */
public final class JwsFormat implements SignatureFormat, WithEvidence {
  private static final String TYP = "typ";
  private static final String CERTIFICATES = "certificates";
  private static final int MAX_FILE = 4 * 1024 * 1024;
  private static final Pattern START = Pattern.compile("e[wy][\\w\\s-]{10,}+\\.");
  private static final Pattern SIGNING_INPUT = Pattern.compile("[\\w-]++\\.([\\w-]*+)");
  private static final Pattern THUMBPRINT = Pattern.compile("[\\w-]{43}");

  @Override
  public String name() {
    return "jws";
  }

  @Override
  public String output(String input) {
    return input + ".jws";
  }

  @Override
  public Set<String> parameters() {
    return Set.of(FormatOptions.CERTIFICATE, TYP);
  }

  @Override
  public boolean coversEveryByte() {
    return false;
  }

  @Override
  public Prepared prepare(Path input, FormatOptions options) throws IOException {
    options.requireCurrentCertificate();
    List<Base64> chain = new ArrayList<>();
    for (X509Certificate certificate : options.chain()) {
      try {
        chain.add(Base64.encode(certificate.getEncoded()));
      } catch (CertificateEncodingException e) {
        throw new FormatException("a certificate cannot be encoded: " + e.getMessage());
      }
    }
    return derive(input, options.terms(options.parameters()), chain)
        .prepared(options.key().purposeFor("jws"));
  }

  /** A subject has no room for certificates, so they come from the enclosed header. */
  private static List<Base64> enclosedChain(Terms terms) {
    return Objects.requireNonNullElse(enclosedHeader(terms).getX509CertChain(), List.of());
  }

  private static JWSHeader enclosedHeader(Terms terms) {
    String text = new String(terms.bytes(), StandardCharsets.ISO_8859_1);
    try {
      return JWSHeader.parse(new Base64URL(text.split("\\.", 2)[0]));
    } catch (ParseException | RuntimeException | StackOverflowError e) {
      throw new Terms.Unusable("the request does not enclose the certificates of the JWS");
    }
  }

  private static Map<String, String> stated(Optional<String> type, List<Base64> chain) {
    Map<String, String> stated = new HashMap<>();
    type.ifPresent(given -> stated.put(TYP, given));
    if (!chain.isEmpty()) {
      stated.put(CERTIFICATES, String.valueOf(chain.size()));
    }
    return stated;
  }

  @Override
  public Set<String> choices() {
    return Set.of(TYP, CERTIFICATES);
  }

  @Override
  public Derived derive(Path file, Terms terms) throws IOException {
    return derive(
        file, terms, terms.parameter(CERTIFICATES).isPresent() ? enclosedChain(terms) : List.of());
  }

  @Override
  public void requireSize(Path input) throws IOException {
    if (Files.size(input) > Wire.MAX_CONTENT) {
      throw tooLarge();
    }
  }

  private Derived derive(Path input, Terms terms, List<Base64> chain) throws IOException {
    requireSize(input);
    byte[] payload = Files.readAllBytes(input);
    if (payload.length == 0) {
      throw new FormatException("the file is empty, and a JWS without a payload means detached");
    }
    if (terms.parameter(TYP).filter(JwsFormat::isJwt).isPresent()) {
      Claims.check(MarkedText.toUtf8(input.toString(), payload));
      payload = trimmed(payload);
    }
    String text = header(terms, chain).toBase64URL() + "." + Base64URL.encode(payload);
    if (text.length() > Wire.MAX_CONTENT) {
      throw tooLarge();
    }
    return new Derived(
        ToBeSigned.of(
            String.valueOf(input.getFileName()),
            "jws",
            terms.algorithm(),
            text.getBytes(StandardCharsets.US_ASCII)),
        stated(terms.parameter(TYP), chain));
  }

  private static FormatException tooLarge() {
    return new FormatException(
        "a JWS holds its payload, which may have about 750 KiB: sign this file --as cms");
  }

  private static boolean isJwt(String type) {
    return type.matches("(?i)(.*[+/])?jwt");
  }

  /** Removes what editors add to a JSON file: a byte-order mark and white space around it. */
  private static byte[] trimmed(byte[] file) {
    try {
      String bytes = new String(MarkedText.toUtf8("the claims", file), StandardCharsets.ISO_8859_1);
      return bytes.strip().getBytes(StandardCharsets.ISO_8859_1);
    } catch (IOException notText) {
      return file;
    }
  }

  private static JWSHeader header(Terms terms, List<Base64> chain) {
    String alg = KeyType.joseName(terms.algorithm());
    JWSHeader.Builder header =
        new JWSHeader.Builder(JWSAlgorithm.parse(alg)).keyID(thumbprint(terms.key()));
    terms.parameter(TYP).ifPresent(type -> header.type(type(type)));
    JWSHeader built = header.x509CertChain(chain.isEmpty() ? null : chain).build();
    if (built.toString().length() > Header.MAX_HEADER_STRING_LENGTH) {
      throw new FormatException(
          "verifiers refuse a JWS header of over %d characters: give --certificate only the key's certificate and its issuers"
              .formatted(Header.MAX_HEADER_STRING_LENGTH));
    }
    return built;
  }

  private static JOSEObjectType type(String type) {
    if (!type.matches("[\\w.+/-]{1,127}") || type.startsWith("countersign-")) {
      throw new FormatException(
          "--typ takes a media type such as JWT or at+jwt, and none of Countersign's own");
    }
    return new JOSEObjectType(type);
  }

  private static String thumbprint(PublicKey key) {
    return jwk(key).getKeyID();
  }

  /** Returns a key as a JWK whose id is its thumbprint. */
  public static JWK jwk(PublicKey key) {
    try {
      return switch (KeyType.of(key)) {
        case RSA ->
            new RSAKey.Builder((RSAPublicKey) key)
                .keyUse(KeyUse.SIGNATURE)
                .keyIDFromThumbprint()
                .build();
        case ED25519 ->
            new OctetKeyPair.Builder(Curve.Ed25519, Base64URL.encode(Ed25519Keys.raw(key)))
                .keyUse(KeyUse.SIGNATURE)
                .keyIDFromThumbprint()
                .build();
      };
    } catch (JOSEException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }

  @Override
  public void attach(
      Path input, FormatOptions options, Prepared prepared, Octets signature, OutputStream out)
      throws IOException {
    out.write(prepared.content());
    out.write(
        ("." + Base64URL.encode(signature.toByteArray())).getBytes(StandardCharsets.US_ASCII));
  }

  @Override
  public boolean recognises(byte[] head) {
    return START.matcher(FormatText.of(head).stripLeading()).lookingAt();
  }

  @Override
  public List<FoundSignature> signatures(Optional<Path> document, Path signature)
      throws IOException {
    return FoundSignature.ofEnclosed(signedBytes(signature));
  }

  @Override
  public String verify(
      Optional<Path> document, Path signature, PublicKey key, Map<String, String> parameters)
      throws IOException {
    JWSObject jws = read(signature);
    JWSAlgorithm algorithm = jws.getHeader().getAlgorithm();
    if (!JWSAlgorithm.Family.RSA.contains(algorithm) && !isEd25519(algorithm)) {
      throw unsupported(
          "the JWS has the algorithm "
              + Name.printable(algorithm.getName())
              + ", not RSA or EdDSA");
    }
    if (!holds(jws, key)) {
      String kid = String.valueOf(jws.getHeader().getKeyID());
      if (THUMBPRINT.matcher(kid).matches() && !kid.equals(thumbprint(key))) {
        throw new FormatException(
            FormatException.Kind.WRONG_KEY, "the JWS was made with another key, " + kid);
      }
      if (jws.getHeader().getCriticalParams() != null) {
        throw unsupported("the JWS has critical header parameters");
      }
      if (jws.getPayload().toBytes().length == 0) {
        throw unsupported("the JWS has a detached payload");
      }
      throw bad("the JWS was changed, or another key made it");
    }
    if (document.isPresent() && !isPayload(jws.getPayload().toBytes(), document.get())) {
      throw bad("the JWS is valid, but its payload is not this document");
    }
    return "good JWS signature (" + algorithm + "); claims such as exp are not checked";
  }

  private static boolean isEd25519(JWSAlgorithm algorithm) {
    return Set.of("EdDSA", "Ed25519").contains(algorithm.getName());
  }

  private static boolean holds(JWSObject jws, PublicKey key) {
    try {
      return key instanceof RSAPublicKey rsa
          ? jws.verify(new RSASSAVerifier(rsa))
          : isEd25519(jws.getHeader().getAlgorithm())
              && jws.getHeader().getCriticalParams() == null
              && MessageVerifier.verify(
                  key,
                  SignatureAlgorithm.ED25519,
                  Octets.of(jws.getSigningInput()),
                  Octets.of(jws.getSignature().decode()));
    } catch (JOSEException e) {
      return false;
    }
  }

  private static JWSObject read(Path file) throws IOException {
    if (Files.size(file) > MAX_FILE) {
      throw unsupported("the JWS has more than 4 MiB");
    }
    String saved = FormatText.of(Files.readAllBytes(file));
    if (saved
            .lines()
            .filter(line ->
                START.matcher(line.strip()).lookingAt()
                    && line.indexOf('.') != line.lastIndexOf('.'))
            .count()
        > 1) {
      throw DetachedSignatures.several("tokens");
    }
    String text = saved.replaceAll("\\s", "");
    JOSEObject parsed;
    try {
      if (!text.matches("[\\w.-]++")) {
        throw new ParseException("not base64url", 0);
      }
      parsed = JOSEObject.parse(text);
    } catch (ParseException | RuntimeException | StackOverflowError e) {
      throw bad("the JWS is damaged or cut");
    }
    if (parsed instanceof JWSObject jws) {
      return jws;
    }
    throw parsed instanceof PlainObject
        ? DetachedSignatures.unsigned("the JWS has the algorithm none")
        : unsupported("the token is encrypted");
  }

  @Override
  public List<SignedBytes> signedBytes(Path signature) throws IOException {
    JWSObject jws = read(signature);
    return List.of(
        new SignedBytes(Octets.of(jws.getSigningInput()), Octets.of(jws.getSignature().decode())));
  }

  @Override
  public boolean covers(SignedBytes one, Optional<Path> document, Path signature) {
    return true; // A compact JWS has one signature, over its own payload.
  }

  @Override
  public Optional<List<String>> describe(byte[] signingInput) {
    return payload(signingInput).map(payload -> List.of("a JSON Web Signature"));
  }

  @Override
  public boolean showsFile(byte[] signingInput) {
    return payload(signingInput).flatMap(FormatText::plain).isPresent();
  }

  @Override
  public Optional<Map<String, String>> choicesIn(Terms named) throws IOException {
    if (payload(named.bytes()).isEmpty()) {
      return Optional.empty();
    }
    JWSHeader sent = enclosedHeader(named);
    List<Base64> chain = enclosedChain(named);
    Map<String, String> stated =
        stated(Optional.ofNullable(sent.getType()).map(JOSEObjectType::getType), chain);
    if (!header(named.with(stated), chain).toBase64URL().equals(sent.toBase64URL())) {
      throw new Terms.Unusable(
          "the request has another JWS header than Countersign makes, so its bytes cannot be rebuilt from a file");
    }
    return Optional.of(stated);
  }

  @Override
  public Optional<String> objection(Terms terms) {
    List<Optional<PublicKey>> keys =
        terms.parameter(CERTIFICATES).isEmpty()
            ? List.of()
            : enclosedChain(terms).stream().map(JwsFormat::certifiedKey).toList();
    boolean own =
        keys.isEmpty()
            || (keys.stream().allMatch(Optional::isPresent)
                && Arrays.equals(keys.get(0).orElseThrow().getEncoded(), terms.key().getEncoded()));
    return own
        ? Optional.empty()
        : Optional.of("the header's certificates are not those of the key");
  }

  /** Returns nothing unless the value is exactly one certificate. */
  private static Optional<PublicKey> certifiedKey(Base64 value) {
    try {
      var read =
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(value.decode()));
      return Base64.encode(read.getEncoded()).equals(value)
          ? Optional.of(read.getPublicKey())
          : Optional.empty();
    } catch (CertificateException malformed) {
      return Optional.empty();
    }
  }

  private static Optional<byte[]> payload(byte[] signingInput) {
    String text = new String(signingInput, StandardCharsets.ISO_8859_1);
    Matcher parts = SIGNING_INPUT.matcher(text);
    if (!parts.matches() || ContentKind.of(signingInput) != ContentKind.JWS) {
      return Optional.empty();
    }
    try {
      JWSHeader header = JWSHeader.parse(new Base64URL(text.substring(0, text.indexOf('.'))));
      return header.isBase64URLEncodePayload()
          ? Optional.of(new Base64URL(parts.group(1)).decode())
          : Optional.empty();
    } catch (ParseException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /** Returns true if the payload is the document, or the claims that a JWT takes from it. */
  private static boolean isPayload(byte[] payload, Path document) throws IOException {
    if (Files.size(document) > MAX_FILE) {
      return false;
    }
    byte[] bytes = Files.readAllBytes(document);
    return Arrays.equals(payload, bytes)
        || (payload.length > 0 && payload[0] == '{' && Arrays.equals(payload, trimmed(bytes)));
  }

  private static FormatException bad(String why) {
    return new FormatException(FormatException.Kind.BAD_SIGNATURE, why);
  }

  private static FormatException unsupported(String form) {
    return DetachedSignatures.unsupported(form, "verify it with a JOSE library");
  }
}
