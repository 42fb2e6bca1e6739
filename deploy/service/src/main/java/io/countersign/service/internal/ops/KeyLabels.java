package io.countersign.service.internal.ops;

import io.countersign.service.internal.keys.KeyType;
import io.countersign.service.internal.keys.Label;
import io.countersign.service.internal.policy.Mechanism;
import io.countersign.service.internal.policy.Policy;
import java.util.List;

/** Translates a policy's labels for the key server. */
public final class KeyLabels {
  private KeyLabels() {}

  public static Label of(Policy policy, io.countersign.service.internal.policy.Label label) {
    return new Label(
        label.name(),
        label.mechanism().toString(),
        type(label.mechanism()),
        label.cache(),
        label.exportable(),
        label.importable(),
        policy.serial());
  }

  public static List<Label> all(Policy policy) {
    return policy.labels().values().stream().map(label -> of(policy, label)).toList();
  }

  public static KeyType type(Mechanism mechanism) {
    return switch (mechanism) {
      case A256GCM, A256CBC_HS512 -> KeyType.AES_256;
      case ECDH_ES, ES256 -> KeyType.EC_P256;
      case HS256 -> KeyType.HMAC_256;
      case HS512 -> KeyType.HMAC_512;
      case RS256, PS256 -> KeyType.RSA_3072;
    };
  }
}
