package io.countersign.agent.internal.factor;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.webauthn4j.WebAuthnManager;
import com.webauthn4j.converter.AttestedCredentialDataConverter;
import com.webauthn4j.converter.util.ObjectConverter;
import com.webauthn4j.credential.CredentialRecordImpl;
import com.webauthn4j.data.AuthenticationParameters;
import com.webauthn4j.data.AuthenticationRequest;
import com.webauthn4j.data.PublicKeyCredentialParameters;
import com.webauthn4j.data.PublicKeyCredentialType;
import com.webauthn4j.data.RegistrationParameters;
import com.webauthn4j.data.RegistrationRequest;
import com.webauthn4j.data.attestation.authenticator.AAGUID;
import com.webauthn4j.data.attestation.authenticator.AttestedCredentialData;
import com.webauthn4j.data.attestation.authenticator.AuthenticatorData;
import com.webauthn4j.data.attestation.authenticator.EC2COSEKey;
import com.webauthn4j.data.attestation.statement.COSEAlgorithmIdentifier;
import com.webauthn4j.data.attestation.statement.NoneAttestationStatement;
import com.webauthn4j.data.client.Origin;
import com.webauthn4j.data.client.challenge.DefaultChallenge;
import com.webauthn4j.data.extension.authenticator.AuthenticationExtensionsAuthenticatorOutputs;
import com.webauthn4j.server.ServerProperty;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPublicKey;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Registers and checks the passkeys (WebAuthn) of one origin. A passkey is a second factor here, so
 * user presence suffices, and any authenticator is accepted.
 */
public final class Passkeys {
  private static final Pattern IP_ADDRESS = Pattern.compile("[0-9.]+|\\[.*");
  private static final int MAX_RESPONSE_CHARS = 16 * 1024;

  /**
   * A registered passkey. It holds no secret.
   *
   * @param id the credential id
   * @param data the attested credential data, which has the public key
   * @param counter the authenticator's last signature counter
   */
  public record Credential(String id, Octets data, long counter) {}

  private record Created(Attestation response) {}

  private record Attestation(String clientDataJSON, String attestationObject) {}

  private record Got(String id, Assertion response) {}

  private record Assertion(String clientDataJSON, String authenticatorData, String signature) {}

  /** Loaded at first use, to keep it out of a node's start. */
  private static final class Library {
    static final WebAuthnManager MANAGER = WebAuthnManager.createNonStrictWebAuthnManager();
    static final AttestedCredentialDataConverter DATA =
        new AttestedCredentialDataConverter(new ObjectConverter());
    static final Octets DECOY = decoy();

    private static Octets decoy() {
      try {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        EC2COSEKey key =
            EC2COSEKey.create(
                (ECPublicKey) generator.generateKeyPair().getPublic(),
                COSEAlgorithmIdentifier.ES256);
        return Octets.of(DATA.convert(new AttestedCredentialData(AAGUID.ZERO, new byte[16], key)));
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("the JDK lacks P-256", e);
      }
    }
  }

  private final String origin;
  private final String rpId;

  private Passkeys(String origin, String rpId) {
    this.origin = origin;
    this.rpId = rpId;
  }

  /**
   * Returns empty unless the URL has a host name, since browsers bind no passkey to an IP address.
   */
  public static Optional<Passkeys> at(String url) {
    URI uri = URI.create(url.toLowerCase(Locale.ROOT));
    return Optional.ofNullable(uri.getHost())
        .filter(host -> !IP_ADDRESS.matcher(host).matches())
        .map(host -> new Passkeys(uri.getScheme() + "://" + uri.getRawAuthority(), host));
  }

  public String rpId() {
    return rpId;
  }

  /**
   * Checks the JSON of a new credential, from an untrusted source. Returns empty if it is wrong.
   */
  public Optional<Credential> register(String json, String challenge) {
    return checked(() -> {
      Attestation given = read(json, Created.class).response();
      List<PublicKeyCredentialParameters> algorithms =
          Stream.of(
                  COSEAlgorithmIdentifier.ES256,
                  COSEAlgorithmIdentifier.EdDSA,
                  COSEAlgorithmIdentifier.RS256)
              .map(
                  one -> new PublicKeyCredentialParameters(PublicKeyCredentialType.PUBLIC_KEY, one))
              .toList();
      RegistrationRequest request =
          new RegistrationRequest(
              RandomTokens.decode(given.attestationObject()),
              RandomTokens.decode(given.clientDataJSON()));
      return Optional.ofNullable(
              Library.MANAGER
                  .verify(
                      request,
                      new RegistrationParameters(server(challenge), algorithms, false, true))
                  .getAttestationObject())
          .flatMap(attested -> credential(attested.getAuthenticatorData()));
    });
  }

  private static Optional<Credential> credential(AuthenticatorData<?> made) {
    return Optional.ofNullable(made.getAttestedCredentialData())
        .map(data ->
            new Credential(
                RandomTokens.encode(data.getCredentialId()),
                Octets.of(Library.DATA.convert(data)),
                made.getSignCount()));
  }

  /**
   * Checks the JSON of an assertion, from an untrusted source. An unknown id is checked against a
   * key that nobody has, so that it takes as long as a known one.
   *
   * @return the credential with its new counter, which the caller stores; empty if the assertion is
   *     wrong
   */
  public Optional<Credential> verify(String json, String challenge, List<Credential> registered) {
    return checked(() -> {
      Got got = read(json, Got.class);
      Optional<Credential> known =
          registered.stream().filter(one -> one.id().equals(got.id())).findFirst();
      Credential used = known.orElse(new Credential(got.id(), Library.DECOY, 0));
      Assertion given = got.response();
      AuthenticationRequest request =
          new AuthenticationRequest(
              RandomTokens.decode(got.id()),
              RandomTokens.decode(given.authenticatorData()),
              RandomTokens.decode(given.clientDataJSON()),
              RandomTokens.decode(given.signature()));
      CredentialRecordImpl stored =
          new CredentialRecordImpl(
              new NoneAttestationStatement(),
              null,
              null,
              null,
              used.counter(),
              Library.DATA.convert(used.data().toByteArray()),
              new AuthenticationExtensionsAuthenticatorOutputs<>(),
              null,
              null,
              null);
      Library.MANAGER.verify(
          request, new AuthenticationParameters(server(challenge), stored, null, false, true));
      return known.map(one -> new Credential(one.id(), one.data(), stored.getCounter()));
    });
  }

  private ServerProperty server(String challenge) {
    return ServerProperty.builder()
        .origin(new Origin(origin))
        .rpId(rpId)
        .challenge(new DefaultChallenge(RandomTokens.decode(challenge)))
        .build();
  }

  private static <T> T read(String json, Class<T> type) {
    if (json.length() > MAX_RESPONSE_CHARS) {
      throw new IllegalArgumentException("the credential is too long");
    }
    return Json.readIgnoringUnknown("passkey", json.getBytes(UTF_8), type);
  }

  /** The library reports malformed input with unchecked exceptions of many types. */
  private static Optional<Credential> checked(Supplier<Optional<Credential>> check) {
    try {
      return check.get();
    } catch (RuntimeException e) {
      LoggerFactory.getLogger(Passkeys.class)
          .debug("a passkey was refused: {}", e.getClass().getSimpleName());
      return Optional.empty();
    }
  }
}
