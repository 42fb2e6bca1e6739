package io.countersign.deploy.guards;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.countersign.agent.internal.held.SmallCard;
import io.countersign.deploy.guards.DeviceSecrets.Kind;
import io.countersign.deploy.guards.DeviceSecrets.Secret;
import io.countersign.protocol.engine.DerivedKey;
import io.countersign.protocol.engine.KeyWrap;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.List;

/** Opens a server-held key with the card file, its PIN and the node's folder. */
final class HeldSecrets {
  private static final int SCALAR_BYTES = 32;
  private static final int BASES = 1000;
  private static final ObjectMapper JSON = new ObjectMapper();

  private HeldSecrets() {}

  /** Returns the P-256 scalar, and the RSA private exponent and primes. */
  static List<Secret> of(Path cardFile, Path pinFile, Path node) throws IOException {
    SmallCard card = field(JSON.readTree(cardFile.toFile()), "card", SmallCard.class);
    byte[] kek = card.pin().derive(Files.readString(pinFile).strip().toCharArray());
    byte[] masked = card.masked().toByteArray();
    for (int i = 0; i < masked.length; i++) {
      kek[i] ^= masked[i];
    }
    JsonNode stored = JSON.readTree(node.resolve("held/" + card.serial() + ".key").toFile());
    byte[] both = unwrap(card, kek, stored);
    byte[] exponent = Arrays.copyOfRange(both, SCALAR_BYTES, both.length);
    RSAPublicKey key = card.publicData().userKey();
    BigInteger product = new BigInteger(1, exponent).multiply(key.getPublicExponent());
    if (!BigInteger.TWO.modPow(product, key.getModulus()).equals(BigInteger.TWO)) {
      throw new IllegalStateException("the unwrapped bytes are not the card's private exponent");
    }
    BigInteger p = factor(key.getModulus(), product.subtract(BigInteger.ONE));
    return List.of(
        new Secret(Kind.PRIME, "p", magnitude(p)),
        new Secret(Kind.PRIME, "q", magnitude(key.getModulus().divide(p))),
        new Secret(Kind.AGREEMENT_KEY, "scalar", Arrays.copyOf(both, SCALAR_BYTES)),
        new Secret(Kind.PRIVATE_EXPONENT, "private-exponent", exponent));
  }

  /** Finds a factor by a square root of 1, given a multiple of every number's order. */
  private static BigInteger factor(BigInteger modulus, BigInteger order) {
    for (int base = 2; base < BASES; base++) {
      BigInteger root =
          BigInteger.valueOf(base).modPow(order.shiftRight(order.getLowestSetBit()), modulus);
      for (int i = 0; i < order.getLowestSetBit(); i++) {
        BigInteger divisor = root.subtract(BigInteger.ONE).gcd(modulus);
        if (!divisor.equals(BigInteger.ONE) && !divisor.equals(modulus)) {
          return divisor;
        }
        root = root.multiply(root).mod(modulus);
      }
    }
    throw new IllegalStateException("the modulus has no factor");
  }

  private static byte[] magnitude(BigInteger number) {
    byte[] signed = number.toByteArray();
    return signed[0] == 0 ? Arrays.copyOfRange(signed, 1, signed.length) : signed;
  }

  private static byte[] unwrap(SmallCard card, byte[] kek, JsonNode stored) {
    Enc context = label("stored").text(card.name()).octets(card.agreementKey());
    Octets bound = new Enc().octets(context.toOctets()).octets(card.userKey()).sha256();
    byte[] random = field(stored, "random", Octets.class).toByteArray();
    try (DerivedKey master = DerivedKey.of(kek);
        DerivedKey with = master.derive(random, label("wrapping").toOctets().toByteArray())) {
      return KeyWrap.open(with, bound, field(stored, "wrapped", Octets.class))
          .orElseThrow(() -> new IllegalStateException("this card and PIN do not open the key"));
    }
  }

  private static Enc label(String purpose) {
    return new Enc().text("countersign/held/" + purpose);
  }

  private static <T> T field(JsonNode object, String name, Class<T> type) {
    return Json.read(name, object.required(name).toString().getBytes(StandardCharsets.UTF_8), type);
  }
}
