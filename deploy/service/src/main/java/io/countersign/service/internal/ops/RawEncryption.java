package io.countersign.service.internal.ops;

import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.util.Base64URL;
import io.countersign.service.internal.policy.Mechanism;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Optional;

/**
 * Unmanaged ciphertext: a prefix, the IV, the text and the tag. A256GCM has no prefix and uses the
 * label's key itself, as other systems expect. A256CBC-HS512 starts with the wrapped key, and
 * ECDH-ES with the coordinates of the ephemeral key.
 */
final class RawEncryption {
  private static final byte[] NONE = {};

  private final NonceBudget nonces;

  RawEncryption(NonceBudget nonces) {
    this.nonces = nonces;
  }

  byte[] encrypt(Keys.Version key, byte[] context, byte[] clear) throws GeneralSecurityException {
    if (key.mechanism() == Mechanism.A256GCM) {
      nonces.spend(key.uid());
      return join(
          NONE,
          key.handle()
              .use((own, provider) ->
                  Envelope.sealGcm(Envelope.gcm(provider), own, context, clear)));
    }
    Envelope envelope = Envelope.create(key);
    ECKey sender = envelope.ephemeral();
    byte[] prefix =
        sender == null
            ? envelope.wrapped()
            : Envelope.concat(sender.getX().decode(), sender.getY().decode());
    return join(prefix, envelope.seal(context, clear));
  }

  private static byte[] join(byte[] prefix, Envelope.Sealed sealed) {
    return Envelope.concat(prefix, sealed.iv(), sealed.text(), sealed.tag());
  }

  /** Returns the clear data, or nothing if this key does not open it. */
  Optional<byte[]> decrypt(Keys.Version key, byte[] context, byte[] data) {
    Mechanism mechanism = key.mechanism();
    ByteBuffer rest = ByteBuffer.wrap(data);
    try {
      if (mechanism == Mechanism.A256GCM) {
        Envelope.Sealed sealed = sealed(rest, mechanism);
        return Optional.of(
            key.handle()
                .use((own, provider) ->
                    Envelope.openGcm(Envelope.gcm(provider), own, context, sealed)));
      }
      byte[] wrapped = take(rest, Envelope.wrappedLength(mechanism));
      ECKey sender =
          mechanism == Mechanism.ECDH_ES
              ? Envelope.point(
                  Base64URL.encode(take(rest, Envelope.COORDINATE)),
                  Base64URL.encode(take(rest, Envelope.COORDINATE)))
              : null;
      return Optional.of(
          Envelope.recover(key, wrapped, sender).open(context, sealed(rest, mechanism)));
    } catch (GeneralSecurityException | Rejected e) {
      return Optional.empty();
    }
  }

  private static Envelope.Sealed sealed(ByteBuffer rest, Mechanism mechanism) {
    int tag = Envelope.tagLength(mechanism);
    return new Envelope.Sealed(
        take(rest, Envelope.ivLength(mechanism)),
        take(rest, rest.remaining() - tag),
        take(rest, tag));
  }

  private static byte[] take(ByteBuffer rest, int length) {
    if (length < 0 || length > rest.remaining()) {
      throw Rejected.malformed();
    }
    byte[] taken = new byte[length];
    rest.get(taken);
    return taken;
  }
}
