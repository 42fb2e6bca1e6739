package io.countersign.client.internal.authenticode;

import io.countersign.client.internal.cms.SignedDataReader;
import io.countersign.client.internal.format.WithEvidence;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1EncodableVector;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1InputStream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1Set;
import org.bouncycastle.asn1.DLSequence;
import org.bouncycastle.asn1.DLSet;
import org.bouncycastle.asn1.DLTaggedObject;
import org.bouncycastle.asn1.cms.Attribute;
import org.bouncycastle.asn1.cms.CMSObjectIdentifiers;
import org.bouncycastle.asn1.cms.ContentInfo;
import org.bouncycastle.asn1.cms.SignerInfo;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.x509.DigestInfo;
import org.bouncycastle.cms.CMSException;
import org.bouncycastle.cms.CMSSignedData;
import org.bouncycastle.cms.SignerInformation;

/**
 * An Authenticode signature by any tool, parsed and not verified.
 *
 * @param forMsi true if the signature claims to be for an MSI
 * @param digest the file's digest, as the signature states it
 */
record StoredSignature(
    CMSSignedData data, boolean forMsi, DigestInfo digest, WithEvidence.SignedBytes signed) {
  /** The place of the unsigned attributes in a SignerInfo that has signed ones. */
  private static final int UNSIGNED_FIELD = 6;

  private static final Map<ASN1ObjectIdentifier, String> HASHES =
      Map.of(
          NISTObjectIdentifiers.id_sha256, "SHA-256",
          NISTObjectIdentifiers.id_sha384, "SHA-384",
          NISTObjectIdentifiers.id_sha512, "SHA-512");

  /** Returns a file's signatures, each followed by those that are nested in it. */
  static List<StoredSignature> allOf(Binary binary, FileBytes file) throws IOException {
    List<StoredSignature> all = new ArrayList<>();
    for (byte[] stored : binary.signatures()) {
      byte[] padding;
      try (ASN1InputStream in = new ASN1InputStream(stored)) {
        StoredSignature outer = of(in.readObject());
        all.add(outer);
        for (ASN1Encodable nested : outer.nested()) {
          all.add(of(nested));
        }
        padding = in.readAllBytes();
      } catch (IOException | CMSException | RuntimeException | StackOverflowError e) {
        // Bouncy Castle reports a wrong structure with many unchecked types, and recurses.
        throw file.damaged("a signature is malformed");
      }
      file.require(Arrays.equals(padding, new byte[padding.length]), "data follows a signature");
    }
    return all;
  }

  private static StoredSignature of(ASN1Encodable encoded) throws CMSException, IOException {
    CMSSignedData data = new CMSSignedData(ContentInfo.getInstance(encoded));
    SignerInformation signer = data.getSignerInfos().iterator().next();
    if (!Spc.INDIRECT_DATA.getId().equals(data.getSignedContentTypeOID())
        || !(data.getSignedContent().getContent() instanceof ASN1Sequence content)
        || signer.getSignedAttributes() == null) {
      throw new CMSException("not Authenticode");
    }
    return new StoredSignature(
        data,
        Spc.SIP_INFO.equals(ASN1Sequence.getInstance(content.getObjectAt(0)).getObjectAt(0)),
        DigestInfo.getInstance(content.getObjectAt(1)),
        new WithEvidence.SignedBytes(
            Octets.of(signer.getEncodedSignedAttributes()),
            Octets.of(signer.getSignature()),
            SignedDataReader.hasUnsigned(signer, Spc.TIME_STAMP)));
  }

  private SignerInformation signer() {
    return data.getSignerInfos().iterator().next();
  }

  private List<ASN1Encodable> nested() {
    return Optional.ofNullable(signer().getUnsignedAttributes())
        .map(table -> table.get(Spc.NESTED_SIGNATURE))
        .map(attribute -> List.of(attribute.getAttributeValues()))
        .orElse(List.of());
  }

  /** Encodes it with one more nested signature. All else keeps its bytes and its order. */
  byte[] nesting(ContentInfo added) throws IOException {
    SignerInfo own = signer().toASN1Structure();
    ASN1EncodableVector unsigned = new ASN1EncodableVector();
    for (ASN1Encodable one :
        Objects.requireNonNullElse(own.getUnauthenticatedAttributes(), new DLSet())) {
      if (!Attribute.getInstance(one).getAttrType().equals(Spc.NESTED_SIGNATURE)) {
        unsigned.add(one);
      }
    }
    ASN1Encodable[] nested =
        Stream.concat(nested().stream(), Stream.of(added)).toArray(ASN1Encodable[]::new);
    unsigned.add(new DLSequence(new ASN1Encodable[] {Spc.NESTED_SIGNATURE, new DLSet(nested)}));
    ASN1Encodable[] fields =
        ASN1Sequence.getInstance(data.toASN1Structure().getContent()).toArray();
    ASN1Encodable[] signers = ASN1Set.getInstance(fields[fields.length - 1]).toArray();
    ASN1Encodable[] first =
        Arrays.copyOf(ASN1Sequence.getInstance(signers[0]).toArray(), UNSIGNED_FIELD + 1);
    first[UNSIGNED_FIELD] = new DLTaggedObject(false, 1, new DLSet(unsigned));
    signers[0] = new DLSequence(first);
    fields[fields.length - 1] = new DLSet(signers);
    return new ContentInfo(CMSObjectIdentifiers.signedData, new DLSequence(fields))
        .getEncoded(ASN1Encoding.DL);
  }

  /** Returns its hash function, if it uses one of SHA-2 throughout. */
  Optional<String> hash() {
    return Optional.of(digest.getAlgorithmId().getAlgorithm())
        .filter(signer().getDigestAlgorithmID().getAlgorithm()::equals)
        .map(HASHES::get);
  }

  boolean isFor(Binary binary) throws IOException {
    return hash().isPresent()
        && forMsi == (binary.type() == Binary.Type.MSI)
        && binary.digest(hash().get()).equals(Octets.of(digest.getDigest()));
  }

  boolean isBy(PublicKey key) {
    try {
      return SignedDataReader.holds(signer(), key);
    } catch (RuntimeException malformed) {
      return false;
    }
  }

  boolean namesAnotherKey(PublicKey key) {
    try {
      return SignedDataReader.namesAnotherKey(data, signer(), key);
    } catch (RuntimeException malformed) {
      return false;
    }
  }
}
