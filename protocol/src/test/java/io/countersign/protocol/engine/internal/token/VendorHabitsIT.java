package io.countersign.protocol.engine.internal.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tokens that behave as their vendors' sources and documents say. No real HSM takes part. */
class VendorHabitsIT {
  @TempDir private Path node;
  @TempDir private Path hsm;
  private ImitatedToken token;

  @BeforeEach
  void makeAToken() throws Exception {
    token = new ImitatedToken(hsm);
  }

  private TokenKey enrol(String attributes) throws IOException {
    TokenKey key = token.choice(attributes, SoftToken.PIN).enrol(node, "amber").key();
    ImitatedToken.start(node);
    return key;
  }

  @ParameterizedTest
  @ValueSource(strings = {"yubihsm", "nethsm", "cloudhsm"})
  void oneKeyIsMadeAndOpensFiles(String vendor) throws IOException {
    token.behaveAs(vendor);
    assertThat(enrol("token=t")).isEqualTo(enrol("token=t"));
    assertThat(token.keys()).isOne();
  }

  @ParameterizedTest
  @ValueSource(strings = {"kms", "write-protected", "renaming"})
  void aTokenThatCannotMakeTheKeyTakesOneFromItsOwnTool(String habit) throws IOException {
    token.behaveAs(habit);
    assertThatThrownBy(() -> enrol("token=t"))
        .hasMessageContaining("object=LABEL")
        .hasMessageNotContaining("wiped");
    assertThat(token.keys()).isEqualTo(habit.equals("renaming") ? 1 : 0);
    enrol("object=spare");
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "yubihsm", "nethsm", "cloudhsm"})
  void ofSeveralKeysWithOneLabelTheRecordedOneIsMeant(String vendor) throws Exception {
    token.behaveAs(vendor);
    TokenKey recorded = enrol("token=t");
    for (String id : new String[] {"02", "03"}) {
      token.soft.tool(
          "--pin %s -k --key-type rsa:2048 --label countersign-amber --id %s"
              .formatted(SoftToken.PIN, id));
    }
    assertThat(token.choice().find(node, "amber")).contains(recorded);
    assertThat(enrol("token=t")).isEqualTo(recorded);
    assertThatThrownBy(() -> token.choice().enrol(node.resolve("new"), "amber"))
        .hasMessageContaining("add id=");
  }

  @ParameterizedTest
  @ValueSource(strings = {"pin-value=7391", "pin-source=/7391"})
  void aPinInTheUriIsSentToItsOption(String pin) {
    assertThatThrownBy(() -> token.choice("token=t;" + pin, SoftToken.PIN))
        .hasMessageContaining(" --token-pin-file")
        .hasMessageNotContaining("7391");
    assertThatThrownBy(() -> TokenUri.parse("pkcs11:?" + pin, "/m", IllegalArgumentException::new))
        .hasMessageContaining(" --pin-file");
  }

  @Test
  void aLoginWithTwoPossibleCausesNamesBoth() throws IOException {
    token.behaveAs("nethsm");
    assertThatThrownBy(() -> token.choice("token=t", "wrong").prove("amber", true))
        .hasMessageContainingAll("CKR_USER_TYPE_INVALID", "PIN is wrong", "cannot be reached");
  }

  @Test
  void aPinThatIsTooShortIsSentOnce() throws IOException {
    Files.writeString(new TokenLogin(node, enrol("token=t")).pinFile(), "1");
    token.behaveAs("yubihsm");
    for (int tries = 0; tries < 2; tries++) {
      assertThatThrownBy(() -> ImitatedToken.start(node)).hasMessageContaining("refused the PIN");
    }
    assertThat(token.calls()).containsOnlyOnce(ImitatedToken.LOGIN);
  }

  @Test
  void aNewKeyIsAnnounced() throws IOException {
    enrol("object=spare");
    assertThat(token.said).isEmpty();
    enrol("object=spear");
    assertThat(token.said).singleElement().asString().contains("new key 'spear'", "object=");
  }

  @Test
  void aUriFromP11toolSelectsItsKey() throws IOException {
    String spare = enrol("object=spare").id();
    for (String uri :
        "model=SoftHSM%20v2;token=t;id=%01%FE;object=spare;type=private id=%01%fe library-version=2.6;id=;object=spare"
            .split(" ", -1)) {
      assertThat(enrol(uri).id()).isEqualTo(spare);
    }
    assertThatThrownBy(() -> enrol("id=%02;object=spare")).hasMessageContaining("no key has");
    assertThatThrownBy(() -> enrol("object=spare;type=data")).hasMessageContaining("type=private");
    assertThatThrownBy(() -> enrol("manufacturer=A&B")).hasMessageContaining("manufacturer=A&B");
    assertThat(token.keys()).isZero();
  }

  /** A unit runs in the root directory, so settings in the command's own must not count. */
  @Test
  void aTrialDoesNotSeeTheWorkingDirectory() throws IOException {
    token.behaveAs("yubihsm-settings");
    Path settings = Files.writeString(Path.of("yubihsm_pkcs11.conf").toAbsolutePath(), "");
    try {
      assertThatThrownBy(() -> inChild(Map.of()).prove("amber", false))
          .hasMessageContaining("--token-env");
      // A node that an earlier release set up may depend on its working directory.
      Token unnamed = inChild(Map.of()).tokenOf("amber");
      TokenKey key =
          inChild(Map.of("YUBIHSM_PKCS11_CONF", settings.toString())).prove("amber", false);
      inChild(Map.of())
          .adopt(node, new TokenKey(unnamed, key.description(), key.hash(), key.publicKey()))
          .check();
    } finally {
      Files.delete(settings);
    }
  }

  private TokenChoice inChild(Map<String, String> environment) {
    return new TokenChoice(
        new Token(token.module(), Map.of(), "spare", environment),
        SoftToken.PIN.getBytes(StandardCharsets.UTF_8),
        token.said::add);
  }
}
