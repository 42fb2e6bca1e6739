package io.countersign.admin.internal.file;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.ECKey;
import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.client.internal.minisign.MinisignFormat;
import io.countersign.client.internal.openpgp.OpenPgpKey;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.ed25519.Ed25519Keys;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.text.ParseException;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Files of RSA and Ed25519 public keys. Written as PEM ({@code SubjectPublicKeyInfo}), the form
 * that openssl reads. Read from that, PKCS#1, a certificate or a certificate request, each as PEM,
 * DER or bare base64, and from an OpenSSH line, a JWK, an OpenPGP or a minisign key.
 */
public final class PublicKeyFile {
  static final Pattern PEM =
      Pattern.compile(
          "(?m)^[ \\t]*-----BEGIN (?:(?:RSA )?PUBLIC KEY|(?:NEW |X509 )?CERTIFICATE(?:"
              + " REQUEST)?)-----([^-]+)");
  private static final Pattern ONLY_KEY =
      Pattern.compile("-----BEGIN PUBLIC KEY-----([^-]+)-----END PUBLIC KEY-----\\s*");
  private static final Pattern OPENPGP =
      Pattern.compile("(?md)^[ \\t]*-----BEGIN PGP PUBLIC KEY BLOCK-----");
  private static final Pattern OPENSSH =
      Pattern.compile("\\s*ssh-(?:rsa|ed25519)\\s+([A-Za-z0-9+/=]+)");

  /** Control characters, of which DER's tags are some. Its first byte is the digit 0. */
  static final Pattern BINARY = Pattern.compile("[\\x00-\\x08]");

  private static final int MAX_BYTES = 64 * 1024;

  private PublicKeyFile() {}

  /**
   * Reads the only key of a file, or that of the first certificate in a chain.
   *
   * @throws AdminException if the file holds no such public key
   */
  public static PublicKey read(Path file) throws IOException {
    return read(file, withOneKey(file));
  }

  private static byte[] withOneKey(Path file) throws IOException {
    byte[] content = TextFile.bytes(file, MAX_BYTES);
    if (JoinedKeys.split(content).size() > 1
        || (isOpenPgp(content) && OpenPgpKey.count(content) > 1)) {
      throw new AdminException(Reason.LOCAL, file + " holds several keys: give a file with one");
    }
    return content;
  }

  /** Reads the first key of a file's content. {@link JoinedKeys} finds the others. */
  public static PublicKey read(Path file, byte[] content) {
    byte[] bytes = Arrays.copyOf(content, Math.min(content.length, MAX_BYTES + 1));
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    try {
      KeyFactory rsa = KeyFactory.getInstance("RSA");
      Optional<PublicKey> usual = inUsualForm(text, rsa).or(() -> MinisignFormat.readKey(text));
      if (usual.isPresent()) {
        return usual.get();
      }
      KeySpec spec = numbers(text, bytes);
      return (spec instanceof RSAPublicKeySpec ? rsa : KeyFactory.getInstance("Ed25519"))
          .generatePublic(spec);
    } catch (GeneralSecurityException | IOException | RuntimeException | StackOverflowError e) {
      // The ASN.1 library throws many unchecked exception types for unexpected structures.
      Optional<String> other = OtherKeyForms.advice(text);
      if (other.isPresent()) {
        throw new AdminException(Reason.LOCAL, file + " " + other.get());
      }
      String cause =
          e instanceof NoSuchAlgorithmException
              ? "holds a key that is not RSA or Ed25519"
              : text.contains("PRIVATE KEY-----")
                  ? "holds a private key"
                  : "holds no RSA or Ed25519 public key, or a damaged one";
      throw new AdminException(
          Reason.LOCAL,
          "%s %s: give the public key or a certificate, such as 'countersign key public' prints"
              .formatted(file, cause));
    }
  }

  /**
   * Returns true for OpenPGP keys, also after some text, but not beside or inside a key of another
   * form.
   */
  public static boolean isOpenPgp(byte[] content) {
    String text = new String(content, StandardCharsets.ISO_8859_1);
    if (ONLY_KEY.matcher(text).matches()) {
      return false; // The usual case loads no library.
    }
    return OpenPgpKey.isKeyFile(content)
        || (OPENPGP.matcher(text).find()
            && Stream.of(BINARY, PEM, OPENSSH).noneMatch(other -> other.matcher(text).find()));
  }

  /**
   * Reads a key to encrypt to: an EC key as PEM or JWK, or whatever {@link #read} reads.
   *
   * @throws AdminException if the file holds neither
   */
  public static PublicKey readRecipient(Path file) throws IOException {
    String text = new String(withOneKey(file), StandardCharsets.ISO_8859_1);
    try {
      Matcher pem = PEM.matcher(text);
      if (text.stripLeading().startsWith("{")) {
        return ECKey.parse(text).toECPublicKey();
      } else if (!BINARY.matcher(text).find() && pem.find()) {
        byte[] info = KeyStructures.encodedKeyInfo(Base64.getMimeDecoder().decode(pem.group(1)));
        return KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(info));
      }
    } catch (ParseException
        | JOSEException
        | GeneralSecurityException
        | IOException
        | RuntimeException
        | StackOverflowError notEc) {
      return readRsa(file);
    }
    return readRsa(file);
  }

  private static PublicKey readRsa(Path file) throws IOException {
    if (read(file) instanceof RSAPublicKey rsa) {
      return rsa;
    }
    throw new AdminException(
        Reason.LOCAL, file + " holds an Ed25519 key, which cannot encrypt: give an RSA or EC key");
  }

  /** Reads a file that holds only what {@link #pem(Ring.KeySet)} writes, which needs no library. */
  private static Optional<PublicKey> inUsualForm(String text, KeyFactory rsa) {
    Matcher pem = ONLY_KEY.matcher(text);
    if (!pem.matches()) {
      return Optional.empty();
    }
    try {
      byte[] der = Base64.getMimeDecoder().decode(pem.group(1));
      return Optional.of(rsa.generatePublic(new X509EncodedKeySpec(der)));
    } catch (InvalidKeySpecException anotherAlgorithm) {
      return Optional.empty();
    }
  }

  private static KeySpec numbers(String text, byte[] bytes)
      throws IOException, NoSuchAlgorithmException {
    // The format is settled first: a certificate or a JWK may contain text that spells another key.
    if (text.startsWith("0") && BINARY.matcher(text).find()) {
      return KeyStructures.fromDer(bytes);
    }
    if (text.stripLeading().startsWith("{")) {
      JsonNode jwk = Json.reader(JsonNode.class).readTree(bytes);
      if (jwk.path("crv").asText().equals("Ed25519")) {
        return new X509EncodedKeySpec(
            Ed25519Keys.of(Base64.getUrlDecoder().decode(jwk.required("x").asText())).getEncoded());
      }
      return new RSAPublicKeySpec(unsigned(jwk.required("n")), unsigned(jwk.required("e")));
    }
    if (OpenPgpKey.isKeyFile(bytes)) {
      return OpenPgpKey.read(bytes);
    }
    Matcher pem = PEM.matcher(text);
    if (pem.find()) {
      return KeyStructures.fromDer(Base64.getMimeDecoder().decode(pem.group(1)));
    }
    Matcher openssh = OPENSSH.matcher(text);
    if (openssh.lookingAt()) {
      return KeyStructures.fromOpenSsh(Base64.getDecoder().decode(openssh.group(1)));
    }
    return KeyStructures.fromDer(Base64.getDecoder().decode(text.replaceAll("\\s", "")));
  }

  private static BigInteger unsigned(JsonNode base64url) {
    return new BigInteger(1, Base64.getUrlDecoder().decode(base64url.asText()));
  }

  public static String pem(Ring.KeySet key) {
    return pem("PUBLIC KEY", key.verificationKey().getEncoded());
  }

  /** Encodes a PEM block (RFC 7468). */
  public static String pem(String label, byte[] der) {
    String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    return "-----BEGIN " + label + "-----\n" + base64 + "\n-----END " + label + "-----\n";
  }
}
