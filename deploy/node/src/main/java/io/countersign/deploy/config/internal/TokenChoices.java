package io.countersign.deploy.config.internal;

import io.countersign.agent.CardException;
import io.countersign.deploy.tls.Secrets;
import io.countersign.protocol.engine.internal.token.TokenChoice;
import io.countersign.protocol.engine.internal.token.TokenUri;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Builds a {@link TokenChoice} from a command's PKCS#11 URI, PIN file and variables. */
public final class TokenChoices {
  /** The variables by which well-known libraries find their files. */
  private static final List<String> PATHS =
      List.of(
          "SOFTHSM2_CONF",
          "TPM2_PKCS11_STORE",
          "YUBIHSM_PKCS11_CONF",
          "P11NETHSM_CONFIG_FILE",
          "KMS_PKCS11_CONFIG");

  /** Those by which they find their tokens. */
  private static final List<String> ADDRESSES =
      List.of("TPM2_PKCS11_TCTI", "P11_KIT_SERVER_ADDRESS");

  private TokenChoices() {}

  /**
   * Parses the URI and reads the PIN.
   *
   * @param given variables for the token's library, beyond the usual ones of this process
   */
  public static TokenChoice of(
      String uri, Path pinFile, Map<String, String> given, Consumer<String> say) {
    Map<String, String> environment = new HashMap<>(System.getenv());
    environment.keySet().removeIf(name -> !PATHS.contains(name) && !ADDRESSES.contains(name));
    environment.putAll(given);
    // The node has another working directory.
    for (String path : PATHS) {
      environment.computeIfPresent(
          path, (name, value) -> Path.of(value).toAbsolutePath().toString());
    }
    return new TokenChoice(
        TokenUri.ofKey(uri, environment, CardException::new), Secrets.octets(pinFile), say);
  }
}
