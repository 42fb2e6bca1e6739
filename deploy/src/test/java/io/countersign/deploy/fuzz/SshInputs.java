package io.countersign.deploy.fuzz;

import io.countersign.admin.internal.signing.ca.SshAuthorityParts;
import io.countersign.client.internal.ssh.SshFiles;
import io.countersign.client.internal.ssh.SshKeys;
import io.countersign.deploy.keyfile.OpenSshKeyParts;
import io.countersign.protocol.internal.inventory.FinishedSshCertificate;
import io.countersign.protocol.internal.ssh.SshCertificate;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.documents.Reviewer;
import java.io.IOException;
import java.math.BigInteger;
import java.security.PublicKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.util.Arrays;

/** Fuzzes OpenSSH's keys, certificates and revocation lists. */
final class SshInputs {
  private SshInputs() {}

  static Map<String, Entry> parts() {
    PublicKey key = EdwardsFiles.KEY;
    Octets blob = Octets.of(SshEncoding.key(key));
    byte[] content =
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
    byte[] certificate =
        Arrays.concatenate(
            content,
            SshEncoding.strings(
                SshEncoding.strings(
                    SshEncoding.ascii(SshEncoding.ED25519), EdwardsFiles.sign(content))));
    Map<String, Entry> parts = new HashMap<>(SshAuthorityParts.of(key, certificate));
    parts.put(
        "certificate",
        Part.of(
                Form.OCTETS,
                input -> {
                  SshCertificate read = SshCertificate.parse(input);
                  Part.same(Octets.of(input), Octets.of(read.encode()));
                  Part.accepted(read.strength() >= 0);
                  Reviewer.review(Scene.RING, Scene.REQUEST.request(), Octets.of(input), true)
                      .lines();
                },
                content)
            .refusing(IllegalArgumentException.class));
    parts.put(
        "signed-certificate",
        Part.of(
                Form.OCTETS,
                input -> Part.accepted(FinishedSshCertificate.read(Octets.of(input)).isBy(key)),
                certificate)
            .refusing(IllegalArgumentException.class));
    parts.put(
        "file",
        Part.file(
                Form.TEXT,
                SshFiles::read,
                Scene.utf8(SshEncoding.line(key) + " ada\n"),
                Scene.utf8(
                    "---- BEGIN SSH2 PUBLIC KEY ----\nComment: ada\n%s\n---- END SSH2 PUBLIC KEY ----\n"
                        .formatted(Scene.base64(blob.toByteArray()))))
            .refusing(IllegalArgumentException.class, IOException.class));
    parts.put("public-key", publicKey(key));
    parts.put("private-key", privateKey());
    return parts;
  }

  private static Part publicKey(PublicKey edwards) {
    byte[] point = CustomNamedCurves.getByName("secp256r1").getG().getEncoded(false);
    return Part.of(
            Form.OCTETS,
            input -> SshKeys.require(Octets.of(input)),
            SshEncoding.key(edwards),
            SshEncoding.key(SampleKey.PUBLIC),
            SshEncoding.strings(
                Scene.utf8("sk-ecdsa-sha2-nistp256@openssh.com"),
                Scene.utf8("nistp256"),
                point,
                Scene.utf8("ssh:")))
        .refusing(IllegalArgumentException.class)
        .upTo(128 * 1024);
  }

  private static Part privateKey() {
    RSAPrivateCrtKey rsa = (RSAPrivateCrtKey) SampleKey.PAIR.getPrivate();
    byte[] numbers =
        SshEncoding.strings(
            Stream.of(
                    rsa.getModulus(),
                    rsa.getPublicExponent(),
                    rsa.getPrivateExponent(),
                    rsa.getCrtCoefficient(),
                    rsa.getPrimeP(),
                    rsa.getPrimeQ())
                .map(BigInteger::toByteArray)
                .toArray(byte[][]::new));
    byte[] secret =
        Arrays.concatenate(
            new byte[8],
            SshEncoding.strings(SshEncoding.ascii(SshEncoding.RSA)),
            numbers,
            new byte[4]);
    for (byte padding = 1; secret.length % 8 != 0; padding++) {
      secret = Arrays.append(secret, padding);
    }
    byte[] none = Scene.utf8("none");
    return OpenSshKeyParts.blob(
        Arrays.concatenate(
            Scene.utf8("openssh-key-v1\0"),
            SshEncoding.strings(none, none, new byte[0]),
            new byte[] {0, 0, 0, 1},
            SshEncoding.strings(SshEncoding.key(SampleKey.PUBLIC), secret)));
  }
}
