package io.countersign.deploy.keyfile;

import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.util.OpenSSHPrivateKeyUtil;
import org.bouncycastle.crypto.util.OpenSSHPublicKeyUtil;
import org.bouncycastle.crypto.util.PrivateKeyInfoFactory;

/**
 * A private key as ssh-keygen writes it (PROTOCOL.key), with or without a passphrase.
 *
 * <p>Secrets: passphrase and key; the library's copies of both cannot be wiped.
 */
final class OpenSshKey {
  private static final byte[] MAGIC = SshEncoding.ascii("openssh-key-v1\0");

  private OpenSshKey() {}

  static boolean isOne(byte[] blob) {
    return blob.length >= MAGIC.length
        && Arrays.equals(blob, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
  }

  /**
   * Returns the key as a {@code PrivateKeyInfo}.
   *
   * @throws CheckFailed {@code import:form}, {@code import:type}, or as {@link KeyPassphrase#open}
   */
  static ASN1Sequence read(byte[] blob, Optional<Path> passphrase) throws IOException {
    ByteBuffer in = ByteBuffer.wrap(blob).position(MAGIC.length);
    String cipher;
    String type;
    ByteBuffer publicKey;
    try {
      cipher = SshEncoding.text(in);
      String unusedDerivation = SshEncoding.text(in);
      byte[] unusedSalt = SshEncoding.string(in);
      int unusedCount = in.getInt();
      publicKey = ByteBuffer.wrap(SshEncoding.string(in));
      type = SshEncoding.text(publicKey);
    } catch (BufferUnderflowException cut) {
      throw PemBlock.damaged();
    }
    if (!type.equals(SshEncoding.RSA) && !type.equals(SshEncoding.ED25519)) {
      throw new CheckFailed(
          "import:type",
          "it is a key of type %s, and only RSA and Ed25519 keys can be imported: let the ring generate a key with 'countersign key add NAME --type ed25519 --purpose ssh,crl', and have servers trust both until the earlier certificates expire. The file of sshd's TrustedUserCAKeys takes one key on each line"
              .formatted(Name.printable(type)));
    }
    AsymmetricKeyParameter key =
        cipher.equals("none")
            ? open(blob, new byte[0]).orElseThrow(PemBlock::damaged)
            : KeyPassphrase.open(passphrase, secret -> open(blob, secret));
    if (key instanceof Ed25519PrivateKeyParameters own
        && !ByteBuffer.wrap(OpenSSHPublicKeyUtil.encodePublicKey(own.generatePublicKey()))
            .equals(publicKey.rewind())) {
      throw PemBlock.damaged();
    }
    return ASN1Sequence.getInstance(
        PrivateKeyInfoFactory.createPrivateKeyInfo(key).toASN1Primitive());
  }

  private static Optional<AsymmetricKeyParameter> open(byte[] blob, byte[] passphrase) {
    try {
      return Optional.of(OpenSSHPrivateKeyUtil.parsePrivateKeyBlob(blob, passphrase));
    } catch (RuntimeException wrong) {
      // The library reports a wrong passphrase and damage with many unchecked types.
      return Optional.empty();
    }
  }
}
