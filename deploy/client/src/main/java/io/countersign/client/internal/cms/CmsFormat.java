package io.countersign.client.internal.cms;

import io.countersign.client.FormatException;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.format.AttachedParts;
import io.countersign.client.internal.format.Derived;
import io.countersign.client.internal.format.DetachedSignatures;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.format.FoundSignature;
import io.countersign.client.internal.format.FromDigest;
import io.countersign.client.internal.format.RebuiltInput;
import io.countersign.client.internal.format.Terms;
import io.countersign.client.internal.format.WithEvidence;
import io.countersign.protocol.evidence.ContentKind;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1EncodableVector;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Set;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.cms.Attribute;
import org.bouncycastle.asn1.cms.AttributeTable;
import org.bouncycastle.asn1.cms.CMSAlgorithmProtection;
import org.bouncycastle.asn1.cms.CMSAttributes;
import org.bouncycastle.asn1.cms.CMSObjectIdentifiers;
import org.bouncycastle.asn1.cms.Time;
import org.bouncycastle.asn1.ess.ESSCertIDv2;
import org.bouncycastle.asn1.ess.SigningCertificateV2;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;

/**
 * A detached CMS signature. The ring signs its attributes, which hold the document's digest, or
 * without attributes the document itself.
 */
public final class CmsFormat implements FromDigest, WithEvidence, RebuiltInput {
  private static final String NO_ATTRIBUTES = "no-attributes";
  private static final Map<String, String> BARE = Map.of("attributes", "none");
  private static final String PEM = "pem";
  private static final int PEM_COLUMNS = 64;

  @Override
  public String name() {
    return "cms";
  }

  @Override
  public String output(String input) {
    return input + ".p7s";
  }

  @Override
  public Set<String> parameters() {
    return Set.of(FormatOptions.CERTIFICATE, FormatOptions.TIMESTAMP_URL, PEM, NO_ATTRIBUTES);
  }

  @Override
  public Set<String> choices() {
    return Set.of(Terms.TIME, FormatOptions.CERTIFICATE, "attributes");
  }

  @Override
  public boolean needsCopyIfLarge(Map<String, String> stated) {
    return false;
  }

  @Override
  public Derived derive(Path file, Terms terms) throws IOException {
    if (terms.parameters().equals(BARE)) {
      return new Derived(whole(file, terms.algorithm()), BARE);
    }
    Octets digest = DocumentDigests.hash(terms.algorithm().hashAlgorithm(), file);
    return new Derived(
        ToBeSigned.of(
            String.valueOf(file.getFileName()),
            "cms",
            terms.algorithm(),
            attributes(digest, terms)),
        stated(terms.time(), certificate(terms)));
  }

  private static ToBeSigned whole(Path file, SignatureAlgorithm algorithm) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return ToBeSigned.read(String.valueOf(file.getFileName()), algorithm, in);
    }
  }

  @Override
  public Prepared prepare(Path input, FormatOptions options) throws IOException {
    if (options.parameter(NO_ATTRIBUTES).isPresent()) {
      options.requireRsa("cms with --no-attributes", "give another --key");
      options.refusePss("--no-attributes");
      SignedDataWriter.check("a CMS signature", options);
      return derive(input, options.terms(BARE)).prepared();
    }
    return derive(input, terms(options)).prepared(options.key().purposeFor("cms"));
  }

  @Override
  public Input signingInput(Octets digest, FormatOptions options) throws IOException {
    Terms terms = terms(options);
    return new Input(
        "",
        options.key().purposeFor("cms"),
        /* afterDocument= */ false,
        Octets.of(attributes(digest, terms)),
        terms.parameters());
  }

  private static Terms terms(FormatOptions options) throws IOException {
    SignedDataWriter.check("a CMS signature", options);
    Octets certificate = Octets.of(SignedDataWriter.structure(options.chain().get(0)).getEncoded());
    return options.terms(stated(options.time(), certificate.sha256()));
  }

  private static Map<String, String> stated(Instant time, Octets certificateHash) {
    return Map.of(Terms.TIME, time.toString(), FormatOptions.CERTIFICATE, certificateHash.hex());
  }

  private static Octets certificate(Terms terms) {
    return Octets.ofHex(terms.require(FormatOptions.CERTIFICATE, "[0-9a-f]{64}"));
  }

  private static byte[] attributes(Octets digest, Terms terms) throws IOException {
    SignatureAlgorithm algorithm = terms.algorithm();
    ASN1EncodableVector all = new ASN1EncodableVector();
    all.add(attribute(CMSAttributes.contentType, CMSObjectIdentifiers.data));
    all.add(attribute(CMSAttributes.signingTime, new Time(Date.from(terms.time()))));
    all.add(attribute(CMSAttributes.messageDigest, new DEROctetString(digest.toByteArray())));
    all.add(
        attribute(
            PKCSObjectIdentifiers.id_aa_signingCertificateV2,
            new SigningCertificateV2(new ESSCertIDv2(certificate(terms).toByteArray()))));
    all.add(
        attribute(
            CMSAttributes.cmsAlgorithmProtect,
            new CMSAlgorithmProtection(
                SignedDataWriter.hash(algorithm.hashAlgorithm()),
                CMSAlgorithmProtection.SIGNATURE,
                SignedDataWriter.scheme(algorithm))));
    return new DERSet(all).getEncoded(ASN1Encoding.DER);
  }

  private static Attribute attribute(ASN1ObjectIdentifier type, ASN1Encodable value) {
    return new Attribute(type, new DERSet(value));
  }

  @Override
  public void rehearse(Path input, FormatOptions options, Path folder) throws IOException {
    Optional<String> url = options.parameter(FormatOptions.TIMESTAMP_URL);
    if (url.isPresent()) {
      var _ = new TimestampClient(url.get()).stamp(new byte[0]);
    }
  }

  @Override
  public void attach(
      Path input, FormatOptions options, Prepared prepared, Octets signature, OutputStream out)
      throws IOException {
    byte[] der =
        options.parameter(NO_ATTRIBUTES).isPresent()
            ? SignedDataWriter.writeBare(options, signature)
            : SignedDataWriter.write(options, ASN1Set.getInstance(prepared.content()), signature);
    if (options.parameter(PEM).isEmpty()) {
      out.write(der);
      return;
    }
    // GnuTLS reads only the label PKCS7; OpenSSL reads both that and CMS.
    String base64 = Base64.getMimeEncoder(PEM_COLUMNS, new byte[] {'\n'}).encodeToString(der);
    out.write(
        ("-----BEGIN PKCS7-----\n" + base64 + "\n-----END PKCS7-----\n")
            .getBytes(StandardCharsets.US_ASCII));
  }

  @Override
  public AttachedParts attachedParts(Path result, FormatOptions given, Octets signature)
      throws IOException {
    return SignerParts.of(SignedDataReader.read(result), given, signature);
  }

  @Override
  public boolean recognises(byte[] head) {
    return SignedDataReader.recognises(head);
  }

  @Override
  public boolean isDetached() {
    return true;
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
    Path file =
        document.orElseThrow(
            () -> new FormatException("a CMS signature is detached: give FILE, then SIGNATURE"));
    return "good CMS signature (%s)"
        .formatted(SignedDataReader.verify(SignedDataReader.read(signature), file, key));
  }

  @Override
  public List<SignedBytes> signedBytes(Path signature) throws IOException {
    return SignedDataReader.signedBytes(SignedDataReader.read(signature), Octets.EMPTY);
  }

  /** Returns only the signatures without attributes; {@link #signedBytes} has the others. */
  @Override
  public List<Signed> signed(Optional<Path> document, Path signature) throws IOException {
    List<Signed> all = new ArrayList<>();
    for (var one :
        SignedDataReader.withoutAttributes(SignedDataReader.read(signature)).entrySet()) {
      all.add(
          new Signed(whole(DetachedSignatures.require(document), one.getValue()), one.getKey()));
    }
    return all;
  }

  @Override
  public boolean covers(SignedBytes one, Optional<Path> document, Path signature)
      throws IOException {
    Optional<Octets> digest = messageDigest(one.input().toByteArray());
    return document.isPresent()
        && digest.isPresent()
        && DocumentDigests.hash("SHA-" + digest.get().length() * Byte.SIZE, document.get())
            .equals(digest.get());
  }

  @Override
  public Optional<List<String>> describe(byte[] signingInput) {
    return messageDigest(signingInput).map(digest -> List.of("a detached CMS signature"));
  }

  @Override
  public Optional<Map<String, String>> choicesIn(Terms named) throws IOException {
    Optional<Octets> digest = messageDigest(named.bytes());
    if (digest.isEmpty()) {
      return Optional.empty();
    }
    Optional<Map<String, String>> stated = statedIn(named.bytes());
    if (stated.isEmpty()
        || !Arrays.equals(attributes(digest.get(), named.with(stated.get())), named.bytes())) {
      throw new Terms.Unusable(
          "the request has other CMS attributes than Countersign makes, so its bytes cannot be rebuilt from a file");
    }
    return stated;
  }

  private static Optional<Map<String, String>> statedIn(byte[] signingInput) {
    try {
      AttributeTable table = new AttributeTable(ASN1Set.getInstance(signingInput));
      Time time = Time.getInstance(only(table, CMSAttributes.signingTime).orElseThrow());
      SigningCertificateV2 signer =
          SigningCertificateV2.getInstance(
              only(table, PKCSObjectIdentifiers.id_aa_signingCertificateV2).orElseThrow());
      return Optional.of(
          stated(time.getDate().toInstant(), Octets.of(signer.getCerts()[0].getCertHash())));
    } catch (RuntimeException otherAttributes) {
      return Optional.empty();
    }
  }

  /** Returns the one SHA-2 digest in signed attributes that are for plain data. */
  private static Optional<Octets> messageDigest(byte[] signingInput) {
    if (ContentKind.of(signingInput) != ContentKind.CMS) {
      return Optional.empty();
    }
    try {
      AttributeTable table = new AttributeTable(ASN1Set.getInstance(signingInput));
      return only(table, CMSAttributes.contentType)
          .filter(CMSObjectIdentifiers.data::equals)
          .flatMap(data -> only(table, CMSAttributes.messageDigest))
          .map(value -> Octets.of(ASN1OctetString.getInstance(value).getOctets()))
          .filter(digest -> Set.of(32, 48, 64).contains(digest.length()));
    } catch (IllegalArgumentException | IllegalStateException notAttributes) {
      return Optional.empty();
    }
  }

  private static Optional<ASN1Encodable> only(AttributeTable table, ASN1ObjectIdentifier type) {
    return table.getAll(type).size() == 1 && table.get(type).getAttrValues().size() == 1
        ? Optional.of(table.get(type).getAttrValues().getObjectAt(0))
        : Optional.empty();
  }
}
