package io.countersign.client.internal.link;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDHDecrypter;
import com.nimbusds.jose.crypto.ECDHEncrypter;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSADecrypter;
import com.nimbusds.jose.crypto.RSAEncrypter;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.util.Base64;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.link.LinkException;
import io.countersign.protocol.internal.link.ReplayCache;
import io.countersign.protocol.internal.link.TerminalCertificate;
import io.countersign.protocol.internal.x509.CertificateParser;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.text.ParseException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Both ends of the default suite: a request as a JWS, a delivery as a JWS inside a JWE, and a
 * ticket as a JWS with a MAC. The key decides each algorithm. Failures are {@link LinkException}s.
 */
public final class JoseSuite {
  public static final String ID = "jose";

  private static final JOSEObjectType REQUEST = new JOSEObjectType("countersign-request+jws");
  private static final JOSEObjectType DELIVERY = new JOSEObjectType("countersign-delivery+jws");
  private static final JOSEObjectType TICKET = new JOSEObjectType("countersign-ticket+jws");

  /**
   * @param recipient the id of the service's signing key
   * @param time in seconds since 1970
   */
  record Request(int v, String recipient, String product, long time, String nonce) {}

  /** A request that has passed all checks. */
  public record Asked(TerminalCertificate terminal, String nonce) {}

  private JoseSuite() {}

  static byte[] request(Request request, PrivateKey key, List<X509Certificate> chain) {
    try {
      List<Base64> encoded = new ArrayList<>();
      for (X509Certificate certificate : chain) {
        encoded.add(Base64.encode(certificate.getEncoded()));
      }
      JWSHeader header =
          new JWSHeader.Builder(algorithm(chain.get(0).getPublicKey()))
              .type(REQUEST)
              .x509CertChain(encoded)
              .build();
      JWSSigner signer =
          key instanceof ECPrivateKey ec ? new ECDSASigner(ec) : new RSASSASigner(key);
      return sign(header, Json.write(request), signer).getBytes(US_ASCII);
    } catch (JOSEException | CertificateEncodingException e) {
      throw unusableKey();
    }
  }

  /** Checks a request at the service whose signing key has the given id. */
  public static Asked check(
      byte[] message,
      String service,
      String product,
      List<X509Certificate> manufacturers,
      ReplayCache seen,
      Instant now) {
    JWSObject jws = parse(new String(message, US_ASCII), REQUEST);
    TerminalCertificate terminal = TerminalCertificate.verify(chain(jws), manufacturers, now);
    Request request;
    try {
      byte[] payload = verified(jws, terminal.publicKey(), "the key of its certificate");
      request = Json.read("link:form", payload, Request.class);
    } catch (EvidenceException e) {
      throw new LinkException("link:form", "the request is malformed: " + e.getMessage());
    }
    if (request.v() != 1
        || !request.nonce().matches("[A-Za-z0-9_-]{22,64}")
        || request.time() != (request.time() & 0xf_ffff_ffffL)) {
      throw new LinkException(
          "link:form", "a request needs v = 1, a time in seconds, and a nonce of 16 to 48 bytes");
    }
    if (!request.recipient().equals(service) || !request.product().equals(product)) {
      throw new LinkException(
          "link:recipient",
          "the request is for another recipient or product: check the address and the trust file");
    }
    seen.admit(
        terminal.serial(),
        request.nonce().getBytes(US_ASCII),
        Instant.ofEpochSecond(request.time()),
        now);
    return new Asked(terminal, request.nonce());
  }

  private static List<X509Certificate> chain(JWSObject request) {
    List<Base64> chain = request.getHeader().getX509CertChain();
    try {
      if (chain != null && !chain.isEmpty()) {
        List<X509Certificate> parsed = new ArrayList<>();
        for (Base64 der : chain) {
          parsed.add(CertificateParser.parse(der.decode()));
        }
        return parsed;
      }
    } catch (CertificateException | RuntimeException e) {
      throw new LinkException("link:certificate", "x5c holds a damaged certificate");
    }
    throw new LinkException(
        "link:certificate", "the request has no certificate: put the terminal's into x5c");
  }

  /** Signs a delivery, and encrypts it to a terminal's key. */
  public static String seal(Delivery delivery, ECKey service, PublicKey terminal) {
    try {
      JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.ES256).type(DELIVERY).build();
      JWEObject jwe =
          new JWEObject(
              new JWEHeader(wrapping(terminal), EncryptionMethod.A256GCM),
              new Payload(sign(header, Json.write(delivery), new ECDSASigner(service))));
      jwe.encrypt(
          terminal instanceof ECPublicKey ec
              ? new ECDHEncrypter(ec)
              : new RSAEncrypter((RSAPublicKey) terminal));
      return jwe.serialize();
    } catch (JOSEException e) {
      throw unusableKey();
    }
  }

  static Delivery open(String sealed, PublicKey own, PrivateKey key, PublicKey service) {
    JWEObject jwe;
    try {
      jwe = JWEObject.parse(sealed.strip());
    } catch (ParseException | RuntimeException | StackOverflowError e) {
      throw new LinkException(
          "link:form", "the delivery is no compact JWE with a valid key: ask for another");
    }
    LinkException notOurs =
        new LinkException(
            "link:decryption",
            "the delivery is for another recipient, or was changed: ask for one for this terminal");
    JWEHeader header = jwe.getHeader();
    if (!wrapping(own).equals(header.getAlgorithm())
        || !header.getEncryptionMethod().equals(EncryptionMethod.A256GCM)
        || header.getCompressionAlgorithm() != null) {
      throw notOurs;
    }
    try {
      jwe.decrypt(key instanceof ECPrivateKey ec ? new ECDHDecrypter(ec) : new RSADecrypter(key));
    } catch (JOSEException e) {
      throw notOurs;
    }
    JWSObject jws = parse(jwe.getPayload().toString(), DELIVERY);
    return Delivery.read(verified(jws, service, "the service's key in the trust file"));
  }

  /** Returns a ticket with the payload of a licence that the service has checked. */
  public static String ticket(String licence, byte[] key) {
    try {
      JWSHeader header = new JWSHeader.Builder(JWSAlgorithm.HS256).type(TICKET).build();
      return sign(header, JWSObject.parse(licence).getPayload().toBytes(), new MACSigner(key));
    } catch (JOSEException | ParseException e) {
      throw new IllegalArgumentException("a ticket needs a licence and a key of 32 bytes", e);
    }
  }

  static byte[] openTicket(String ticket, byte[] key) {
    try {
      return verified(
          parse(ticket, TICKET), JWSAlgorithm.HS256, new MACVerifier(key), "the session's key");
    } catch (JOSEException e) {
      throw new LinkException("link:form", "the ticket has no key: fetch with a licence");
    }
  }

  private static String sign(JWSHeader header, byte[] payload, JWSSigner signer)
      throws JOSEException {
    JWSObject jws = new JWSObject(header, new Payload(payload));
    jws.sign(signer);
    return jws.serialize();
  }

  private static JWSObject parse(String text, JOSEObjectType type) {
    LinkException malformed =
        new LinkException("link:form", "the message is no compact JWS of the type " + type);
    JWSObject jws;
    try {
      jws = JWSObject.parse(text.strip());
    } catch (ParseException | RuntimeException | StackOverflowError e) {
      // A key in the header may have certificates, which the JDK parses recursively.
      throw malformed;
    }
    if (!type.equals(jws.getHeader().getType())) {
      throw malformed;
    }
    return jws;
  }

  private static byte[] verified(JWSObject jws, PublicKey key, String signer) {
    try {
      JWSVerifier verifier =
          key instanceof ECPublicKey ec
              ? new ECDSAVerifier(ec)
              : new RSASSAVerifier((RSAPublicKey) key);
      return verified(jws, algorithm(key), verifier, signer);
    } catch (JOSEException e) {
      throw unusableKey();
    }
  }

  private static byte[] verified(
      JWSObject jws, JWSAlgorithm algorithm, JWSVerifier verifier, String signer)
      throws JOSEException {
    if (!jws.getHeader().getAlgorithm().equals(algorithm) || !jws.verify(verifier)) {
      throw new LinkException(
          "link:signature",
          "the message was changed, or is not signed with %s by %s".formatted(algorithm, signer));
    }
    return jws.getPayload().toBytes();
  }

  private static JWSAlgorithm algorithm(PublicKey key) {
    return key instanceof ECPublicKey ? JWSAlgorithm.ES256 : JWSAlgorithm.RS256;
  }

  private static JWEAlgorithm wrapping(PublicKey key) {
    return key instanceof ECPublicKey ? JWEAlgorithm.ECDH_ES_A256KW : JWEAlgorithm.RSA_OAEP_256;
  }

  private static LinkException unusableKey() {
    return new LinkException("link:key", "a terminal's key must be P-256, or RSA from 2048 bits");
  }
}
