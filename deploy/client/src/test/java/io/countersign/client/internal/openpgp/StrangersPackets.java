package io.countersign.client.internal.openpgp;

import io.countersign.client.internal.LocalSigner;
import io.countersign.client.internal.SigningKey;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import org.bouncycastle.bcpg.PacketTags;
import org.bouncycastle.bcpg.SignaturePacket;
import org.bouncycastle.bcpg.sig.NotationData;

/** Makes the changes to an OpenPGP certificate that need none of its secret keys. */
final class StrangersPackets {
  private StrangersPackets() {}

  /** Returns another key, its user ID and its self-signature. */
  static Octets certificate() throws IOException {
    LocalSigner signer = new LocalSigner(3);
    KeyCertification own =
        new KeyCertification(
            new SigningKey(
                "stranger",
                signer.key().publicKey(),
                List.of("document"),
                Instant.ofEpochSecond(1)),
            SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
            "stranger@example.org");
    return Octets.of(
        OpenPgpCertificate.readAll(own.attach(signer.sign(own.toBeSigned()))).get(0).encoded());
  }

  /** Adds a notation to the unhashed area of each signature. */
  static Octets withNotation(Octets certificate, Octets value) throws IOException {
    NotationData notation = new NotationData(false, true, "a@example.org", value.hex());
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (KeyPacket packet : KeyPacket.split(certificate.toByteArray())) {
      if (packet.tag() == PacketTags.SIGNATURE) {
        SignaturePacket one = SignaturePacket.fromByteArray(packet.body().toByteArray());
        var unhashed =
            Arrays.copyOf(one.getUnhashedSubPackets(), one.getUnhashedSubPackets().length + 1);
        unhashed[unhashed.length - 1] = notation;
        out.writeBytes(SignaturePacket.copyOfWith(one, unhashed).getEncoded());
      } else {
        out.writeBytes(packet.encoded());
      }
    }
    return Octets.of(out.toByteArray());
  }

  /** Changes the two bytes of its hash that each signature repeats. */
  static Octets withWrongPrefix(Octets certificate) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    for (KeyPacket packet : KeyPacket.split(certificate.toByteArray())) {
      byte[] body = packet.body().toByteArray();
      if (packet.tag() == PacketTags.SIGNATURE) {
        int unhashed = 6 + packet.body().asBuffer().getChar(4);
        body[unhashed + 2 + packet.body().asBuffer().getChar(unhashed)]++;
      }
      out.writeBytes(new KeyPacket(packet.tag(), Octets.of(body)).encoded());
    }
    return Octets.of(out.toByteArray());
  }
}
