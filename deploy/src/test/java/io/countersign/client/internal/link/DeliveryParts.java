package io.countersign.client.internal.link;

import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.RSAEncrypter;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.People;
import io.countersign.deploy.fuzz.SampleKey;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.internal.licence.Latest;
import io.countersign.protocol.internal.licence.Licence;
import io.countersign.protocol.internal.licence.Statement;
import io.countersign.protocol.internal.licence.Trust;
import io.countersign.protocol.internal.licence.Version;
import io.countersign.protocol.internal.link.LinkException;
import io.countersign.protocol.internal.link.SuiteParts;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Fuzz targets for the replies of a service that signs and encrypts whatever it is given. */
public final class DeliveryParts {
  private static final Instant NOW = SuiteParts.NOW;
  private static final String PRODUCT = SuiteParts.PRODUCT;
  private static final String KEY = "A".repeat(43);

  /** Stands in a sample for the nonce of the request, which is new for each input. */
  private static final String NONCE = "the-nonce";

  private static final JWSHeader HEADER =
      new JWSHeader.Builder(JWSAlgorithm.ES256)
          .type(new JOSEObjectType("countersign-delivery+jws"))
          .build();

  private final ECKey service = new ECKeyGenerator(Curve.P_256).keyUse(KeyUse.SIGNATURE).generate();
  private final Terminal terminal;

  private DeliveryParts() throws JOSEException {
    List<String> linkKeys = new ArrayList<>(List.of(service.toPublicJWK().toJSONString()));
    for (KeyUse use : List.of(KeyUse.SIGNATURE, KeyUse.ENCRYPTION)) {
      linkKeys.add(new RSAKey.Builder(SampleKey.PUBLIC).keyUse(use).build().toJSONString());
    }
    Trust trust = new Trust(Trust.of(SampleKey.PUBLIC).issuers(), linkKeys);
    // With an RSA key, encrypting to the terminal takes no ephemeral key pair.
    Terminal.Identity identity =
        new Terminal.Identity(
            SampleKey.PAIR.getPrivate(), List.of(SuiteParts.terminal(SampleKey.PUBLIC)));
    terminal = new Terminal(trust, identity, Clock.fixed(NOW, ZoneOffset.UTC));
  }

  public static Map<String, Entry> parts() throws JOSEException {
    DeliveryParts parts = new DeliveryParts();
    byte[] delivery = Json.write(delivery());
    return Map.of(
        "jose-encrypted", parts.encrypted(delivery), "jose-reply", parts.replies(delivery));
  }

  private static Delivery delivery() {
    Instant end = NOW.plusSeconds(60);
    Licence licence =
        Licence.of("vendor", PRODUCT, new Version("1.2"), "ab".repeat(32), 1, NOW, end, "A-1");
    String text = issued(licence);
    return new Delivery(
        Delivery.VERSION,
        PRODUCT,
        "A-1",
        NONCE,
        NOW.getEpochSecond(),
        end.getEpochSecond(),
        "0".repeat(32) + ".pieces",
        KEY,
        text,
        issued(Latest.of(licence, NOW, end)),
        JoseSuite.ticket(text, new byte[32]),
        KEY);
  }

  private static String issued(Statement statement) {
    Jws.Unsigned unsigned = statement.unsigned(SampleKey.PUBLIC);
    return unsigned.with(Scene.MEMORY.cardSigner("agent-1-1").sign(unsigned.octets())).text();
  }

  /** Returns a part for the JWS inside the encryption. An intact signature is made again. */
  private Part encrypted(byte[] delivery) {
    String good = signed(delivery);
    String signature = good.substring(good.lastIndexOf('.'));
    return Part.withHeader(
            good,
            text ->
                terminal.open(
                    encrypt(
                        text.endsWith(signature)
                            ? sign(text.substring(0, text.length() - signature.length()))
                            : text),
                    PRODUCT))
        .upTo(Terminal.MAX_MESSAGE)
        .refusing(LinkException.class, EvidenceException.class);
  }

  /** Returns a part for a delivery that a terminal checks by its licence (type 0) or ticket. */
  private Part replies(byte[] delivery) {
    List<Boolean> byTicket = List.of(false, true);
    return Part.of(
            Form.TYPED,
            input ->
                terminal.ask(
                    request -> reply(request, Part.rest(input)),
                    PRODUCT,
                    JoseSuite.ID,
                    Part.selected(byTicket, input)),
            Part.numbered(byTicket, either -> delivery))
        .upTo(Terminal.MAX_MESSAGE)
        .refusing(LinkException.class, EvidenceException.class);
  }

  private byte[] reply(byte[] request, byte[] delivery) {
    byte[] asked = People.payload(new String(request, StandardCharsets.US_ASCII));
    String nonce = Json.read("fuzz", asked, JoseSuite.Request.class).nonce();
    String json = new String(delivery, StandardCharsets.ISO_8859_1).replace(NONCE, nonce);
    return Scene.utf8(encrypt(signed(json.getBytes(StandardCharsets.ISO_8859_1))));
  }

  private String signed(byte[] payload) {
    return sign(HEADER.toBase64URL() + "." + Base64URL.encode(payload));
  }

  private String sign(String signingInput) {
    try {
      return signingInput + "." + new ECDSASigner(service).sign(HEADER, Scene.utf8(signingInput));
    } catch (JOSEException e) {
      throw new AssertionError(e);
    }
  }

  private static String encrypt(String text) {
    JWEObject jwe =
        new JWEObject(
            new JWEHeader(JWEAlgorithm.RSA_OAEP_256, EncryptionMethod.A256GCM), new Payload(text));
    try {
      jwe.encrypt(new RSAEncrypter(SampleKey.PUBLIC));
    } catch (JOSEException e) {
      throw new AssertionError(e);
    }
    return jwe.serialize();
  }
}
