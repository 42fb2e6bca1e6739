package io.countersign.deploy.fuzz;

import io.countersign.client.FormatException;
import io.countersign.client.internal.minisign.MinisignFormat;
import io.countersign.client.internal.ssh.SshFiles;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import io.countersign.protocol.internal.ed25519.Point;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.signers.Ed25519Signer;
import org.bouncycastle.jcajce.provider.digest.Blake2b;
import org.bouncycastle.util.Arrays;

/** Fuzzes curve points, OpenSSH certificates and minisign files. */
final class EdwardsFiles {
  private EdwardsFiles() {}

  static Map<String, Entry> parts() throws Exception {
    Ed25519PrivateKeyParameters secret = new Ed25519PrivateKeyParameters(new byte[32]);
    PublicKey key = Ed25519Keys.of(secret.generatePublicKey().getEncoded());
    Octets blob = Octets.of(SshEncoding.key(key));
    byte[] certificate =
        new SshCertificate(
                blob.sha256(),
                blob,
                7,
                false,
                "id",
                List.of("ada"),
                1,
                2,
                Map.of("force-command", "true"),
                Map.of("permit-pty", ""),
                blob)
            .encode();
    Path document = Files.write(ScratchFile.folder("minisigned"), Scene.DOCUMENT);
    byte[] signature = sign(secret, new Blake2b.Blake2b512().digest(Scene.DOCUMENT));
    String minisig =
        "untrusted comment: a\n%s\ntrusted comment: b\n%s\n"
            .formatted(
                Scene.base64(Arrays.concatenate(Scene.utf8("ED"), new byte[8], signature)),
                Scene.base64(sign(secret, Arrays.concatenate(signature, Scene.utf8("b")))));
    return Map.of(
        "point",
            Part.of(
                    Form.OCTETS,
                    input -> Part.same(Octets.of(input), Octets.of(Point.decode(input).encode())),
                    Point.BASE.encode())
                .refusing(IllegalArgumentException.class),
        "ssh-certificate",
            Part.of(
                    Form.OCTETS,
                    input ->
                        Part.same(
                            Octets.of(input), Octets.of(SshCertificate.parse(input).encode())),
                    certificate)
                .refusing(IllegalArgumentException.class),
        "ssh-file",
            Part.file(
                    Form.TEXT,
                    SshFiles::read,
                    Scene.utf8("ssh-ed25519 " + Scene.base64(blob.toByteArray()) + " ada\n"))
                .refusing(IllegalArgumentException.class, IOException.class),
        "minisign-key",
            Part.text(
                    text -> Part.accepted(MinisignFormat.readKey(text).isPresent()),
                    MinisignFormat.keyFile(key))
                .refusing(IllegalArgumentException.class),
        "minisign",
            Part.file(
                    Form.TEXT,
                    file -> new MinisignFormat().verify(Optional.of(document), file, key, Map.of()),
                    Scene.utf8(minisig))
                .refusing(FormatException.class));
  }

  private static byte[] sign(Ed25519PrivateKeyParameters secret, byte[] message) {
    Ed25519Signer signer = new Ed25519Signer();
    signer.init(true, secret);
    signer.update(message, 0, message.length);
    return signer.generateSignature();
  }
}
