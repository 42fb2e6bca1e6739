package io.countersign.protocol.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.protocol.thresholdrsa.MutatedSignatures;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Seeded mutations of a compact JWS or JWE, none of which is valid. */
public final class MutatedTokens {
  private static final String ALPHABET =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  private static final List<String> JWS_PARTS = List.of("protected", "payload", "signature");
  private static final List<String> JWE_PARTS =
      List.of("protected", "encrypted_key", "iv", "ciphertext", "tag");

  /**
   * Tokens for one key, by name.
   *
   * @param key the key that verifies
   */
  public record Tokens(Key key, Map<String, String> valid, Map<String, String> invalid) {}

  private interface Signer {
    byte[] sign(byte[] input) throws GeneralSecurityException;
  }

  private MutatedTokens() {}

  /** Returns a generator that repeats from run to run. */
  public static SecureRandom seeded(long seed) throws GeneralSecurityException {
    SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
    random.setSeed(seed);
    return random;
  }

  /**
   * Makes a key, and valid and invalid JWS for it.
   *
   * @param algorithm HS256, HS512, ES256, RS256 or PS256
   * @param members the header's JSON after {@code alg}, without braces
   */
  public static Tokens jws(String algorithm, String members, long seed)
      throws GeneralSecurityException {
    String header = header(algorithm, members);
    String input = input(header, 0);
    SecureRandom random = seeded(seed);
    Map<String, byte[]> signatures = new LinkedHashMap<>();
    Key key;
    Signer signer;
    if (algorithm.startsWith("HS")) {
      byte[] secret = new byte[64];
      random.nextBytes(secret);
      key = new SecretKeySpec(secret, "MAC");
      signer = octets -> mac(algorithm, secret, octets);
      signatures.put("another key", mac(algorithm, new byte[64], bytes(input)));
    } else if (algorithm.equals("ES256")) {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256, random);
      KeyPair pair = generator.generateKeyPair();
      key = pair.getPublic();
      signer = octets -> ecdsa(pair, octets, random);
      signatures.putAll(MutatedSignatures.ofEcdsa((ECPublicKey) key, signer.sign(bytes(input))));
      signatures.put("another key", ecdsa(generator.generateKeyPair(), bytes(input), random));
    } else {
      SignatureAlgorithm scheme =
          algorithm.equals("PS256")
              ? SignatureAlgorithm.RSASSA_PSS_SHA256
              : SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
      MutatedSignatures made = new MutatedSignatures(scheme, n -> bytes(input(header, n)), seed);
      key = MutatedSignatures.key();
      signer = octets -> MutatedSignatures.sign(scheme, octets, 0);
      input = new String(made.message(), UTF_8);
      signatures.putAll(made.invalid());
      // Tokens are verified by a JCA provider, which may accept this form.
      signatures.remove(MutatedSignatures.WITHOUT_NULL);
    }

    String payload = input.substring(header.length() + 1);
    String token = signed(input, signer);
    Map<String, String> valid = new LinkedHashMap<>();
    valid.put("the original", token);
    for (int length : new int[] {0, 1, 2, 32}) {
      valid.put(length + " zeros", signed(header + "." + encode(new byte[length]), signer));
    }
    String spaced = "{ \"alg\" :\t\"%s\",\r\n%s }".formatted(algorithm, members);
    valid.put("white space in the header", signed(encode(bytes(spaced)) + "." + payload, signer));

    Map<String, String> invalid = of(token, seed);
    for (var signature : signatures.entrySet()) {
      invalid.put(signature.getKey(), input + "." + encode(signature.getValue()));
    }
    for (var other : respelled(header, random).entrySet()) {
      invalid.put(
          "signed header " + other.getKey(), signed(other.getValue() + "." + payload, signer));
    }
    for (var other : respelled(payload, random).entrySet()) {
      invalid.put(
          "signed payload " + other.getKey(), signed(header + "." + other.getValue(), signer));
    }
    for (String none : List.of("none", "None", "NONE")) {
      invalid.put("alg " + none, header(none, members) + "." + payload + ".");
    }
    if (!algorithm.startsWith("HS")) {
      byte[] known = key.getEncoded();
      invalid.put(
          "a MAC under the public key",
          signed(header("HS256", members) + "." + payload, octets -> mac("HS256", known, octets)));
    }
    return new Tokens(key, valid, invalid);
  }

  /** Returns the mutations of a JWS or JWE that need no key, by name. */
  public static Map<String, String> of(String token, long seed) {
    Random random = new Random(seed);
    List<String> parts = List.of(token.split("\\.", -1));
    List<String> names = parts.size() == 3 ? JWS_PARTS : JWE_PARTS;
    Map<String, String> invalid = new LinkedHashMap<>();
    StringJoiner json = new StringJoiner(",", "{", "}");
    for (int i = 0; i < parts.size(); i++) {
      Map<String, String> variants = altered(parts.get(i), random);
      variants.putAll(respelled(parts.get(i), random));
      List<String> changed = new ArrayList<>(parts);
      for (var variant : variants.entrySet()) {
        changed.set(i, variant.getValue());
        invalid.put(names.get(i) + " " + variant.getKey(), String.join(".", changed));
      }
      changed.remove(i);
      invalid.put(names.get(i) + " and its dot removed", String.join(".", changed));
      json.add("\"%s\":\"%s\"".formatted(names.get(i), parts.get(i)));
    }
    invalid.put("no text", "");
    invalid.put("only dots", ".".repeat(parts.size() - 1));
    invalid.put("one part alone", parts.get(1));
    invalid.put("an empty part first", "." + token);
    invalid.put("an empty part last", token + ".");
    invalid.put("the last part twice", token + "." + parts.get(parts.size() - 1));
    invalid.put("JSON serialization", json.toString());
    return invalid;
  }

  /** Returns proper encodings of other bytes. */
  private static Map<String, String> altered(String part, Random random) {
    byte[] value = Base64.getUrlDecoder().decode(part);
    Map<String, String> variants = new LinkedHashMap<>();
    variants.put("with a zero added", encode(Arrays.copyOf(value, value.length + 1)));
    if (value.length == 0) {
      return variants;
    }
    for (int cut : new int[] {1, 4, 8, value.length / 2, value.length}) {
      int left = Math.max(0, value.length - cut);
      variants.put("cut to " + left + " bytes", encode(Arrays.copyOf(value, left)));
    }
    for (int at : new int[] {0, random.nextInt(value.length), value.length - 1}) {
      byte[] changed = value.clone();
      changed[at] ^= (byte) (1 << random.nextInt(8));
      variants.put("with byte " + at + " changed", encode(changed));
    }
    return variants;
  }

  /** Returns texts that a lenient decoder reads as the same bytes. */
  private static Map<String, String> respelled(String part, Random random) {
    Map<String, String> variants = new LinkedHashMap<>();
    variants.put("padded", part + "=".repeat(4 - part.length() % 4));
    if (part.isEmpty()) {
      return variants;
    }
    for (char stray : " \n\0=?*\u00e9".toCharArray()) {
      int at = 1 + random.nextInt(part.length() - 1);
      variants.put(
          "with character " + (int) stray, part.substring(0, at) + stray + part.substring(at));
    }
    if (part.length() % 4 != 0) {
      int last = part.length() - 1;
      char next = ALPHABET.charAt(ALPHABET.indexOf(part.charAt(last)) + 1);
      variants.put("with an unused bit set", part.substring(0, last) + next);
    }
    if (part.contains("-") || part.contains("_")) {
      variants.put("in the standard alphabet", part.replace('-', '+').replace('_', '/'));
    }
    return variants;
  }

  private static String header(String algorithm, String members) {
    return encode(bytes("{\"alg\":\"%s\",%s}".formatted(algorithm, members)));
  }

  /** The payload's encoding has unused bits, and a character that only base64url has. */
  private static String input(String header, int number) {
    return header + "." + encode(bytes("??? order %04d".formatted(number)));
  }

  private static String signed(String input, Signer signer) throws GeneralSecurityException {
    return input + "." + encode(signer.sign(bytes(input)));
  }

  private static byte[] mac(String algorithm, byte[] secret, byte[] input)
      throws GeneralSecurityException {
    Mac mac = Mac.getInstance(algorithm.replace("HS", "HmacSHA"));
    mac.init(new SecretKeySpec(secret, "MAC"));
    return mac.doFinal(input);
  }

  private static byte[] ecdsa(KeyPair pair, byte[] input, SecureRandom random)
      throws GeneralSecurityException {
    Signature signature = Signature.getInstance("SHA256withECDSAinP1363Format");
    signature.initSign(pair.getPrivate(), random);
    signature.update(input);
    return signature.sign();
  }

  private static String encode(byte[] value) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(value);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
