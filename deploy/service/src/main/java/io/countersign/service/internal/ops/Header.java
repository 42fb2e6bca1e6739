package io.countersign.service.internal.ops;

import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.countersign.service.internal.policy.Mechanism;
import io.countersign.service.internal.policy.Protection;
import java.nio.charset.StandardCharsets;
import java.text.ParseException;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The protected header of managed data.
 *
 * @param ephemeral the sender's public key, exactly for ECDH-ES
 * @param segmented true if the content is the key of the segments that follow
 */
record Header(
    Mechanism mechanism,
    String kid,
    String from,
    String to,
    String type,
    @Nullable ECKey ephemeral,
    boolean segmented) {
  static final int MAX_ENCODED = 2048;

  private static final String KEY_WRAP = "A256KW";
  private static final String STREAM = "AES256-GCM-HKDF-64KB";

  /** Leaves out zip, crit, b64, jwk, jku, x5u, x5c and all else that would steer the reader. */
  private static final Set<String> MEMBERS =
      Set.of("alg", "enc", "kid", "from", "to", "type", "epk", "stream", "typ", "cty");

  /** Returns the header of a call's output. */
  static Header of(Call call, Mechanism mechanism, String kid) {
    Protection side = call.outgoing();
    return new Header(mechanism, kid, side.from(), side.to(), call.type().name(), null, false);
  }

  Header forEncryption(@Nullable ECKey sender, boolean withSegments) {
    return new Header(mechanism, kid, from, to, type, sender, withSegments);
  }

  /** Returns the first part of the compact form. Names and UIDs need no escaping. */
  byte[] encode() {
    StringBuilder json = new StringBuilder(256).append("{\"alg\":\"").append(alg(mechanism));
    String enc = enc(mechanism);
    if (enc != null) {
      json.append("\",\"enc\":\"").append(enc);
    }
    json.append("\",\"kid\":\"").append(kid);
    json.append("\",\"from\":\"").append(from);
    json.append("\",\"to\":\"").append(to);
    json.append("\",\"type\":\"").append(type);
    if (segmented) {
      json.append("\",\"stream\":\"").append(STREAM);
    }
    json.append('"');
    if (ephemeral != null) {
      json.append(",\"epk\":").append(ephemeral.toJSONString());
    }
    return Compact.encode(json.append('}').toString().getBytes(StandardCharsets.UTF_8));
  }

  static Header decode(byte[] part) {
    if (part.length > MAX_ENCODED) {
      throw Rejected.malformed();
    }
    String text = new String(Compact.decode(part), StandardCharsets.UTF_8);
    try {
      if (!text.stripLeading().startsWith("{")) {
        throw Rejected.malformed();
      }
      return of(JSONObjectUtils.parse(text));
    } catch (ParseException | IllegalArgumentException e) {
      throw Rejected.malformed();
    }
  }

  private static Header of(Map<String, Object> json) throws ParseException {
    Mechanism mechanism =
        Stream.of(Mechanism.values())
            .filter(one -> alg(one).equals(json.get("alg")))
            .filter(one -> Objects.equals(enc(one), json.get("enc")))
            .findFirst()
            .orElseThrow(() -> new Rejected("the header names an unknown mechanism"));
    boolean segmented = json.containsKey("stream");
    Map<String, Object> epk = JSONObjectUtils.getJSONObject(json, "epk");
    if (!MEMBERS.containsAll(json.keySet())
        || (segmented && (enc(mechanism) == null || !STREAM.equals(json.get("stream"))))
        || (epk != null) != (mechanism == Mechanism.ECDH_ES)) {
      throw new Rejected("the header has a member that is not allowed");
    }
    return new Header(
        mechanism,
        text(json, "kid"),
        text(json, "from"),
        text(json, "to"),
        text(json, "type"),
        epk == null ? null : point(epk),
        segmented);
  }

  private static ECKey point(Map<String, Object> epk) {
    if (!"EC".equals(epk.get("kty")) || !"P-256".equals(epk.get("crv"))) {
      throw Rejected.malformed();
    }
    return Envelope.point(new Base64URL(text(epk, "x")), new Base64URL(text(epk, "y")));
  }

  private static String text(Map<String, Object> json, String member) {
    if (json.get(member) instanceof String value) {
      return value;
    }
    throw new Rejected("the header lacks " + member);
  }

  /** Rejects data that was made for another direction or type. */
  void requireFor(Call call) {
    Protection side = call.incoming();
    if (!from.equals(side.from()) || !to.equals(side.to()) || !type.equals(call.type().name())) {
      throw new Rejected("the data names another origin, target or type");
    }
  }

  private static String alg(Mechanism mechanism) {
    return mechanism == Mechanism.A256GCM || mechanism == Mechanism.A256CBC_HS512
        ? KEY_WRAP
        : mechanism.toString();
  }

  private static @Nullable String enc(Mechanism mechanism) {
    if (mechanism.kind() != Mechanism.Kind.ENCRYPTION) {
      return null;
    }
    return (mechanism == Mechanism.ECDH_ES ? Mechanism.A256GCM : mechanism).toString();
  }
}
