package io.countersign.agent.internal;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.CardException;
import io.countersign.protocol.engine.internal.Cryptoki;
import io.countersign.protocol.engine.internal.token.TokenFailure;
import io.countersign.protocol.engine.internal.token.TokenUri;
import io.countersign.protocol.evidence.Name;
import java.io.ByteArrayInputStream;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.ProviderException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.util.Strings;
import org.jspecify.annotations.Nullable;

/**
 * A card on a PKCS#11 token: two private keys, whose certificates are labelled {@code NAME} and
 * {@code NAME.agreement}. The token checks the PIN and counts wrong ones.
 */
record TokenLocation(TokenUri uri) implements CardLocation {
  @Override
  public Optional<Path> file() {
    return Optional.empty();
  }

  @Override
  public Optional<PublicCard> publicData() {
    return Optional.of(card(token(), ""));
  }

  @Override
  public void requireFree(String name) {
    if (!uri.object().isEmpty() && !uri.object().equals(name)) {
      throw new CardException("object= in the URI must be the approver's name, " + name);
    }
    Map<String, byte[]> labels = certificates(token());
    if (labels.containsKey(name) || labels.containsKey(name + TokenSession.AGREEMENT)) {
      throw new CardException(
          "the token holds a key of "
              + name
              + " already: use it with 'countersign card enrol', or delete it with the token's"
              + " own tool");
    }
  }

  @Override
  public ApproverCard create(String name, char[] pin) {
    Name.require("agent", name);
    requireFree(name);
    Cryptoki.Token token = token();
    try {
      return unlock(token, name, pin, /* generate= */ true);
    } catch (CardException e) {
      // With a PIV token, the login can fail before any key is made.
      throw new CardException(
          e.getMessage()
              + ". A PIV token makes keys only with its own tool: see 'countersign card adopt'",
          e);
    }
  }

  @Override
  public ApproverCard open(String name, char[] pin) {
    Cryptoki.Token token = token();
    return unlock(token, card(token, name).name(), pin, /* generate= */ false);
  }

  private ApproverCard unlock(Cryptoki.Token token, String name, char[] pin, boolean generate) {
    TokenSession session = login(token, pin);
    try {
      if (generate) {
        session.generate(name);
      }
      return session.card(name);
    } catch (GeneralSecurityException | ProviderException | IllegalStateException e) {
      session.close();
      throw session.failure(e);
    }
  }

  @Override
  public List<byte[]> chain(String name, char[] pin) {
    TokenSession session = login(token(), pin);
    try {
      return session.chain(name);
    } catch (GeneralSecurityException | ProviderException e) {
      throw session.failure(e);
    } finally {
      session.close();
    }
  }

  @Override
  public void changePin(char[] pin, char[] newPin) {
    changePin(token(), pin, newPin);
  }

  void changePin(Cryptoki.Token token, char[] pin, char[] newPin) {
    byte[] old = Strings.toUTF8ByteArray(pin);
    byte[] next = Strings.toUTF8ByteArray(newPin);
    try {
      module().changePin(token, old, next);
    } catch (ProviderException e) {
      throw failure(token, e);
    } finally {
      Arrays.fill(old, (byte) 0);
      Arrays.fill(next, (byte) 0);
    }
  }

  private TokenSession login(Cryptoki.Token token, char[] pin) {
    byte[] utf8 = Strings.toUTF8ByteArray(pin);
    try {
      return new TokenSession(uri, token.slot(), utf8, cause -> failure(token, cause));
    } finally {
      Arrays.fill(utf8, (byte) 0);
    }
  }

  /** Reads the token's flags again, since the failure may have locked it. */
  CardException failure(Cryptoki.Token token, Exception cause) {
    try {
      for (Cryptoki.Token now : module().tokens()) {
        if (now.slot() == token.slot() && now.serial().equals(token.serial())) {
          return TokenFailure.of(now, cause, CardException::new);
        }
      }
    } catch (ProviderException gone) {
      // Reported below.
    }
    return TokenFailure.of(
        token, new ProviderException("CKR_TOKEN_NOT_PRESENT"), CardException::new);
  }

  private PublicCard card(Cryptoki.Token token, String name) {
    Map<String, byte[]> certificates = certificates(token);
    List<String> holders =
        certificates.keySet().stream()
            .filter(Name::isValid)
            .filter(label -> certificates.containsKey(label + TokenSession.AGREEMENT))
            .filter(label -> name.isEmpty() || name.equals(label))
            .filter(label -> uri.object().isEmpty() || uri.object().equals(label))
            .sorted()
            .toList();
    if (holders.size() != 1) {
      throw new CardException(
          holders.isEmpty()
              ? "the token holds no such card: check the name, or run 'countersign card new'. For a PIV token, name the file that 'countersign card adopt' writes"
              : "the token holds the cards of " + holders + ": add object=NAME to the URI");
    }
    String holder = holders.get(0);
    if (key(certificates.get(holder)) instanceof RSAPublicKey rsa
        && key(certificates.get(holder + TokenSession.AGREEMENT)) instanceof ECPublicKey ec) {
      return new PublicCard(holder, rsa, Optional.of(ec));
    }
    throw new CardException(
        "the token lacks an RSA and a P-256 certificate for " + holder + ": make a new card");
  }

  private static @Nullable PublicKey key(byte @Nullable [] certificate) {
    try {
      return CertificateFactory.getInstance("X.509")
          .generateCertificate(new ByteArrayInputStream(certificate))
          .getPublicKey();
    } catch (CertificateException unreadable) {
      return null;
    }
  }

  private Map<String, byte[]> certificates(Cryptoki.Token token) {
    try {
      return module().certificates(token);
    } catch (ProviderException e) {
      throw failure(token, e);
    }
  }

  Cryptoki.Token token() {
    return uri.token();
  }

  Cryptoki module() {
    return Cryptoki.of(uri.library());
  }
}
