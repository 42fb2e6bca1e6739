package io.countersign.service.internal.keys;

import com.nimbusds.jose.EncryptionMethod;
import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWEAlgorithm;
import com.nimbusds.jose.JWEHeader;
import com.nimbusds.jose.JWEObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDHEncrypter;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.OctetSequenceKeyGenerator;
import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.interfaces.ECPublicKey;
import java.util.List;
import java.util.Map;

/** Fuzz targets for imported keys and the stored history of a label. */
public final class KeyParts {
  private KeyParts() {}

  public static Map<String, Entry> of(KeyServer keys) throws Exception {
    ECPublicKey recipient = ECKey.parse(keys.importKey()).toECPublicKey();
    List<KeyHandle> own = keys.all(BaseKey.IMPORT.label(), "");
    List<KeyType> types = List.of(KeyType.AES_256, KeyType.EC_P256);
    byte[] secret = Scene.utf8(new OctetSequenceKeyGenerator(256).generate().toJSONString());
    byte[] pair = Scene.utf8(new ECKeyGenerator(Curve.P_256).generate().toJSONString());
    Octets some = Octets.of(new byte[16]);
    History.Version version =
        new History.Version("uid", 1, "HS256", KeyType.HMAC_256, 1, false, some, "root", some);
    return Map.of(
        "import-jwe",
            Part.withHeader(
                    wrap(secret, recipient), jwe -> Transfer.open(jwe, own, types.get(0)).close())
                .refusing(KeyException.class),
        "import-jwk",
            Part.of(
                    Form.TYPED,
                    input ->
                        Transfer.open(
                                wrap(Part.rest(input), recipient), own, Part.selected(types, input))
                            .close(),
                    Part.typed(0, secret),
                    Part.typed(1, pair))
                .refusing(KeyException.class),
        "key-history",
            Part.stored(History.class, History::pending, new History(1, 1, 1, List.of(version))));
  }

  private static String wrap(byte[] jwk, ECPublicKey recipient) throws JOSEException {
    JWEObject jwe =
        new JWEObject(
            new JWEHeader(JWEAlgorithm.ECDH_ES_A256KW, EncryptionMethod.A256GCM), new Payload(jwk));
    jwe.encrypt(new ECDHEncrypter(recipient));
    return jwe.serialize();
  }
}
