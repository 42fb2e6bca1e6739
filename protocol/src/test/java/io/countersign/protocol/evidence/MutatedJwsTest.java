package io.countersign.protocol.evidence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.countersign.protocol.engine.IdentityPublicKey;
import io.countersign.protocol.engine.IdentityVerifier;
import io.countersign.protocol.testing.MutatedTokens;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.interfaces.RSAPublicKey;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs seeded mutations of valid evidence against our parser and signature check. */
class MutatedJwsTest {
  private static final long SEED = 7515;
  private static final String KID = "0".repeat(32);

  @ParameterizedTest
  @ValueSource(strings = {"ES256", "RS256"})
  void acceptsValidTokensAndNoMutation(String algorithm) throws GeneralSecurityException {
    String members = "\"kid\":\"%s\",\"typ\":\"%s\"".formatted(KID, SigningRequest.TYPE);
    MutatedTokens.Tokens tokens = MutatedTokens.jws(algorithm, members, SEED);
    Jws.Verifier verifier = verifier(tokens.key());
    Consumer<String> verify =
        text ->
            Jws.parse(text, SigningRequest.TYPE, Jws.MAX_CHARS)
                .verify(algorithm, KID, verifier, "signature");

    for (var token : tokens.valid().entrySet()) {
      assertThatCode(() -> verify.accept(token.getValue()))
          .as(token.getKey())
          .doesNotThrowAnyException();
    }
    assertThat(tokens.invalid()).hasSizeGreaterThan(100);
    for (var token : tokens.invalid().entrySet()) {
      assertThat(catchThrowable(() -> verify.accept(token.getValue())))
          .as(token.getKey())
          .isInstanceOf(EvidenceException.class);
    }
  }

  private static Jws.Verifier verifier(Key key) {
    if (key instanceof RSAPublicKey rsa) {
      return new Ring.Agent("a", KID, "d", "n", rsa, 1, false, Set.of())::verify;
    }
    IdentityPublicKey identity = IdentityPublicKey.fromSpki(key.getEncoded());
    return (octets, signature) -> IdentityVerifier.verify(identity, octets, signature);
  }
}
