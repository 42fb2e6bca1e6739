package io.countersign.protocol.engine.internal.token;

import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.ScratchFile;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.spec.RSAKeyGenParameterSpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.zip.CRC32;

/** Fuzz targets for an encrypted secret file and for {@code token.json}. No token is called. */
public final class ProtectionParts {
  private static final byte[] SECRET = {'s', 'e', 'c', 'r', 'e', 't'};

  private ProtectionParts() {}

  public static Map<String, Entry> parts() throws IOException, GeneralSecurityException {
    RSAPublicKeySpec numbers =
        new RSAPublicKeySpec(BigInteger.ONE.setBit(2047), RSAKeyGenParameterSpec.F4);
    byte[] spki = KeyFactory.getInstance("RSA").generatePublic(numbers).getEncoded();
    Token token = new Token("/none.so", Map.of("token", "t"), "key", Map.of("NAME", "value"));
    TokenKey key = new TokenKey(token, "a token", TokenKey.SHA256, HexFormat.of().formatHex(spki));
    return Map.of("secret-file", secretFile(key), "key-list", keyList(key));
  }

  /** Appends the right checksum, which would otherwise stop every mutation. */
  private static Part secretFile(TokenKey to) throws IOException {
    byte[] key = new byte[Envelope.KEY_BYTES];
    byte[] good = Envelope.seal(Envelope.header(to, key, /* kept= */ false), key, SECRET);
    return Part.of(
            Form.OCTETS,
            input -> {
              CRC32 crc = new CRC32();
              crc.update(input);
              ByteBuffer file = ByteBuffer.allocate(input.length + Integer.BYTES);
              Envelope read = new Envelope(file.put(input).putInt((int) crc.getValue()).array());
              Part.accepted(read.wrappedKey().length > 0 && read.keyId().equals(to.id()));
              Part.same(ByteBuffer.wrap(SECRET), ByteBuffer.wrap(read.open(key)));
            },
            Arrays.copyOf(good, good.length - Integer.BYTES))
        .refusing(IOException.class);
  }

  /** An accepted list must encrypt to its first key. */
  private static Part keyList(TokenKey key) throws IOException {
    Path node = ScratchFile.folder("protected");
    ScratchFile.remove(node);
    new TokenChoice(key.token(), SECRET.clone(), line -> {}).adopt(node, key);
    Path list = node.resolve(Protection.FILE);
    return Part.of(
            Form.JSON,
            input -> {
              Files.write(list, input);
              Protection read = Protection.of(node).orElseThrow();
              byte[] file = read.encrypt(Path.of(ProtectedFiles.PASSPHRASE), SECRET);
              Part.same(read.key().id(), new Envelope(file).keyId());
            },
            Files.readAllBytes(list))
        .refusing(IOException.class);
  }
}
