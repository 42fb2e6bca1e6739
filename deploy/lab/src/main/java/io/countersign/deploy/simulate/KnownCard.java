package io.countersign.deploy.simulate;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/**
 * A card for a simulated person. The keys ship in a resource file and are public.
 *
 * @param agreementKey the public agreement key, in hex
 */
record KnownCard(KeyPair userKey, String agreementKey) {
  private static final String FILE = "known-cards.json";

  /** All cards. A run uses each at most once. */
  static final List<KnownCard> ALL = read();

  private record Stored(String userKey, String agreementKey) {}

  private static List<KnownCard> read() {
    try (InputStream file = KnownCard.class.getResourceAsStream(FILE)) {
      KeyFactory rsa = KeyFactory.getInstance("RSA");
      List<KnownCard> cards = new ArrayList<>();
      for (Stored stored : new ObjectMapper().readValue(file, Stored[].class)) {
        byte[] der = Base64.getDecoder().decode(stored.userKey());
        var secret = (RSAPrivateCrtKey) rsa.generatePrivate(new PKCS8EncodedKeySpec(der));
        var open = new RSAPublicKeySpec(secret.getModulus(), secret.getPublicExponent());
        cards.add(
            new KnownCard(new KeyPair(rsa.generatePublic(open), secret), stored.agreementKey()));
      }
      return List.copyOf(cards);
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException(FILE + " cannot be read", e);
    }
  }

  String publicKeyHex() {
    return HexFormat.of().formatHex(userKey.getPublic().getEncoded());
  }
}
