package io.countersign.client.internal.link;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.SampleKey;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.licence.Trust;
import io.countersign.protocol.internal.link.LinkException;
import io.countersign.protocol.internal.link.ReplayCache;
import io.countersign.protocol.internal.link.SuiteParts;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.text.ParseException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Fuzz targets for the JOSE link suite, delivery files and a trust file's link keys. */
public final class JoseParts {
  private static final Instant NOW = SuiteParts.NOW;
  private static final String PRODUCT = SuiteParts.PRODUCT;

  private JoseParts() {}

  public static Map<String, Entry> parts() throws JOSEException, ParseException {
    ECKey service = new ECKeyGenerator(Curve.P_256).keyUse(KeyUse.SIGNATURE).generate();
    KeyPair own = new ECKeyGenerator(Curve.P_256).generate().toKeyPair();
    PublicKey servicePublic = service.toPublicKey();
    String key = "A".repeat(43);
    long now = NOW.getEpochSecond();
    String request =
        new String(
            JoseSuite.request(
                new JoseSuite.Request(1, "service", PRODUCT, now, key),
                own.getPrivate(),
                List.of(SuiteParts.terminal(own.getPublic()))),
            StandardCharsets.US_ASCII);
    Delivery delivery =
        new Delivery(
            1,
            PRODUCT,
            "A-1",
            key,
            now,
            now + 60,
            "0".repeat(32) + ".pieces",
            key,
            "a.b.c",
            "",
            "",
            "");
    List<String> rsa =
        Stream.of(KeyUse.SIGNATURE, KeyUse.ENCRYPTION)
            .map(use -> new RSAKey.Builder(SampleKey.PUBLIC).keyUse(use).build().toJSONString())
            .toList();
    JWSHeader header = JWSObject.parse(request).getHeader();
    return Map.of(
        "jose-signed",
        Part.of(
                Form.JSON,
                payload -> {
                  JWSObject jws = new JWSObject(header, new Payload(payload));
                  jws.sign(new ECDSASigner((ECPrivateKey) own.getPrivate()));
                  JoseSuite.check(
                      Scene.utf8(jws.serialize()),
                      "service",
                      PRODUCT,
                      List.of(SuiteParts.MAKER),
                      new ReplayCache(400),
                      NOW);
                },
                Json.write(new JoseSuite.Request(1, "service", PRODUCT, now, key)))
            .refusing(LinkException.class),
        "jose-request",
        Part.withHeader(
                request,
                text ->
                    JoseSuite.check(
                        Scene.utf8(text),
                        "service",
                        PRODUCT,
                        List.of(SuiteParts.MAKER),
                        new ReplayCache(400),
                        NOW))
            .refusing(LinkException.class),
        "jose-delivery",
        Part.withHeader(
                JoseSuite.seal(delivery, service, own.getPublic()),
                text -> JoseSuite.open(text, own.getPublic(), own.getPrivate(), servicePublic))
            .refusing(LinkException.class),
        "jose-ticket",
        Part.withHeader(
                JoseSuite.ticket(request, new byte[32]),
                text -> JoseSuite.openTicket(text, new byte[32]))
            .refusing(LinkException.class),
        "delivery",
        Part.json(json -> Delivery.read(json).require(PRODUCT, "A-1", NOW).packageKey(), delivery)
            .refusing(LinkException.class),
        "link-keys",
        Part.of(
                Form.JSON,
                jwk ->
                    PinnedKeys.of(
                        new Trust(
                            List.of(),
                            List.of(
                                rsa.get(0), rsa.get(1), new String(jwk, StandardCharsets.UTF_8)))),
                Scene.utf8(service.toPublicJWK().toJSONString()))
            .refusing(EvidenceException.class, IllegalArgumentException.class));
  }
}
