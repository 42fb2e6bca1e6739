package io.countersign.coordinator.internal.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ExtendedActorSystem;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import io.countersign.coordinator.TokenQuestion;
import io.countersign.protocol.thresholdrsa.Octets;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Tests the rules for access tokens and their journal format. */
class AccessTokensIT {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final Instant NOW = Instant.ofEpochSecond(1_795_254_000);
  private static final Octets HASH = Octets.of(new byte[] {1, 2}).sha256();
  private static final Octets CERTIFICATE = Octets.of(new byte[] {3}).sha256();
  private static final TokenEvent.Made MADE =
      new TokenEvent.Made("desk", "ci", HASH, CERTIFICATE, "read", 1_795_254_000, 1_795_340_400);

  private static TokenQuestion.Make wish(String name) {
    return wish(name, HASH);
  }

  private static TokenQuestion.Make wish(String name, Octets hash) {
    return new TokenQuestion.Make("desk", name, hash, CERTIFICATE, "read", Duration.ofDays(1));
  }

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void knowsATokenByItsHashUntilItIsOver() {
    AccessTokens tokens = AccessTokens.NONE.apply(MADE);

    assertThat(tokens.shown(HASH, NOW)).contains(MADE.view());
    assertThat(tokens.shown(HASH.sha256(), NOW)).isEmpty();
    assertThat(tokens.shown(HASH, NOW.plus(Duration.ofDays(1)))).isEmpty();
    assertThat(tokens.of("another", NOW)).isEmpty();
    assertThat(tokens.apply(new TokenEvent.Ended("another", "ci", 1)).shown(HASH, NOW)).isPresent();
    assertThat(tokens.apply(new TokenEvent.Ended("desk", "ci", 1))).isEqualTo(AccessTokens.NONE);
  }

  @Test
  void decidesTheEventOfAWish() {
    assertThat(AccessTokens.NONE.decide(wish("ci"), NOW)).contains(MADE);
    assertThat(AccessTokens.NONE.apply(MADE).decide(wish("ci"), NOW)).isEmpty();
    assertThat(AccessTokens.NONE.decide(new TokenQuestion.End("desk", "ci"), NOW)).isEmpty();
  }

  /** Otherwise a token revoked under one name would stay valid under the other. */
  @Test
  void oneTokenHasOneName() {
    AccessTokens tokens = AccessTokens.NONE.apply(MADE);
    assertThatThrownBy(() -> tokens.decide(wish("again"), NOW)).hasMessageContaining("token:known");
  }

  @Test
  void boundsThoseOfARequesterAndForgetsWhatIsOver() {
    AccessTokens many = AccessTokens.NONE;
    for (int i = 0; i < AccessTokens.MOST; i++) {
      many =
          many.apply(
              many.decide(wish("t" + i, Octets.of(new byte[] {(byte) i})), NOW).orElseThrow());
    }
    AccessTokens full = many;
    assertThatThrownBy(() -> full.decide(wish("more"), NOW)).hasMessageContaining("token:many");

    Instant later = NOW.plus(Duration.ofDays(2));
    assertThat(full.apply(full.decide(wish("more"), later).orElseThrow()).made()).hasSize(1);
  }

  @Test
  void staysReadable() {
    TokenSerializer serializer =
        new TokenSerializer((ExtendedActorSystem) KIT.system().classicSystem());
    TokenEvent.Ended ended = new TokenEvent.Ended("desk", "ci", 5);
    String frozen =
        "bf69726571756573746572646465736b646e616d6562636964686173685820a12871fee210fb"
            + "8619291eaea194581cbd2531e4b23759d225f6806923f632226b636572746966696361746558"
            + "20084fed08b978af4d7d196a7446a86b58009e636b611db16211b65a9aadff29c5636d617964"
            + "726561646261741a6b0166f065756e74696c1a6b02b870ff";

    assertThat(Octets.of(serializer.toBinary(MADE)).hex()).isEqualTo(frozen);
    assertThat(serializer.fromBinary(serializer.toBinary(MADE), "token-made/1")).isEqualTo(MADE);
    assertThat(serializer.fromBinary(serializer.toBinary(ended), "token-ended/1")).isEqualTo(ended);
    assertThatThrownBy(() -> serializer.fromBinary(new byte[0], "token-made/2"))
        .hasMessageContaining("is not known");
  }
}
