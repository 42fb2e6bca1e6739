package io.countersign.deploy.fuzz;

import io.countersign.client.FormatException;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.minisign.MinisignFormat;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.ed25519.NonceCommitment;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.ed25519.Scalars;
import io.countersign.protocol.internal.x509.SignedDer;
import io.countersign.protocol.thresholdrsa.Octets;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.signers.Ed25519Signer;
import org.bouncycastle.jcajce.provider.digest.Blake2b;
import org.bouncycastle.util.Arrays;

/** Fuzzes Ed25519 points, scalars, keys and signatures, and minisign files. */
final class EdwardsFiles {
  private static final Ed25519PrivateKeyParameters SECRET =
      new Ed25519PrivateKeyParameters(new byte[32]);
  static final PublicKey KEY = Ed25519Keys.of(SECRET.generatePublicKey().getEncoded());

  private EdwardsFiles() {}

  static Map<String, Entry> parts() throws Exception {
    Path document = Files.write(ScratchFile.folder("minisigned"), Scene.DOCUMENT);
    byte[] signature = sign(new Blake2b.Blake2b512().digest(Scene.DOCUMENT));
    String minisig =
        "untrusted comment: a\n%s\ntrusted comment: b\n%s\n"
            .formatted(
                Scene.base64(Arrays.concatenate(Scene.utf8("ED"), new byte[8], signature)),
                Scene.base64(sign(Arrays.concatenate(signature, Scene.utf8("b")))));
    SignedDer signed = new SignedDer(Octets.of(Scene.DOCUMENT), Octets.of(sign(Scene.DOCUMENT)));
    return Map.of(
        "point",
        Part.of(
                Form.OCTETS,
                input -> Part.same(Octets.of(input), Octets.of(Point.decode(input).encode())),
                Point.BASE.encode())
            .refusing(IllegalArgumentException.class),
        "scalar",
        Part.of(
                Form.OCTETS,
                input ->
                    Part.same(Octets.of(input), Octets.of(Scalars.encode(Scalars.decode(input)))),
                Scalars.encode(BigInteger.ONE.negate()))
            .refusing(IllegalArgumentException.class),
        "nonce-commitment",
        Part.of(
                Form.OCTETS,
                input ->
                    Part.same(Octets.of(input), Octets.of(NonceCommitment.decode(input).encode())),
                new NonceCommitment(Point.BASE, Point.decode(Ed25519Keys.raw(KEY))).encode())
            .refusing(IllegalArgumentException.class),
        "key",
        Part.of(
                Form.OCTETS,
                input -> {
                  PublicKey read = Ed25519Keys.of(input);
                  Part.same(Octets.of(input), Octets.of(Ed25519Keys.raw(read)));
                  Part.accepted(signed.isBy(read));
                },
                Ed25519Keys.raw(KEY))
            .refusing(IllegalArgumentException.class),
        "signature",
        Part.of(
                Form.OCTETS,
                input -> {
                  Part.accepted(new SignedDer(signed.content(), Octets.of(input)).isBy(KEY));
                  Part.same(signed.signature(), Octets.of(input));
                },
                signed.signature().toByteArray())
            .refusing(),
        "minisign-key",
        Part.text(
                text -> Part.accepted(MinisignFormat.readKey(text).isPresent()),
                MinisignFormat.keyFile(new SigningKey("main", KEY, List.of(), Instant.EPOCH)))
            .refusing(IllegalArgumentException.class),
        "minisign",
        Part.file(
                Form.TEXT,
                file -> new MinisignFormat().verify(Optional.of(document), file, KEY, Map.of()),
                Scene.utf8(minisig))
            .refusing(FormatException.class));
  }

  static byte[] sign(byte[] message) {
    Ed25519Signer signer = new Ed25519Signer();
    signer.init(true, SECRET);
    signer.update(message, 0, message.length);
    return signer.generateSignature();
  }
}
