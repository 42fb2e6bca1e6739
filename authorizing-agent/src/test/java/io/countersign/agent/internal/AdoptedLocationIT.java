package io.countersign.agent.internal;

import static io.countersign.agent.internal.TokenIT.SOFTHSM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.CardException;
import io.countersign.protocol.engine.RsaKeys;
import io.countersign.protocol.engine.internal.CryptokiSession;
import io.countersign.protocol.evidence.RecordKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.util.Strings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Adopted cards on a SoftHSM2 token with the ids, labels and PIN policy of PIV slots. */
class AdoptedLocationIT {
  @TempDir private Path folder;

  @Test
  void asksForATouchOnlyWhileTheTokenWaits() {
    List<String> said = new ArrayList<>();
    List<Runnable> timers = new ArrayList<>();
    TouchPrompt prompt = new TouchPrompt(said::add, timers::add);
    prompt.during(() -> new byte[0]);
    timers.get(0).run();
    assertThat(said).isEmpty();
    prompt.during(() -> {
      timers.get(1).run();
      return new byte[0];
    });
    assertThat(said).singleElement().asString().contains("touch your key");
  }

  /** Runs in a child process, because SoftHSM2 is configured by an environment variable. */
  @Test
  void adoptsPivSlots() throws Exception {
    assumeTrue(Boolean.getBoolean("countersign.ci") || Files.exists(Path.of(SOFTHSM)));
    Path tokens = Files.createDirectory(folder.resolve("tokens"));
    Files.writeString(folder.resolve("conf"), "directories.tokendir = " + tokens + "\n");
    labelled("PIV #1", "softhsm2-util --init-token --free --so-pin 8765 --pin 123456");
    tool("PIV AUTH key", "-k --id 01 --key-type rsa:1024 --usage-sign");
    tool("SIGN key", "-k --id 02 --key-type rsa:2048 --usage-sign --always-auth");
    tool("KEY MAN key", "-k --id 03 --key-type EC:prime256v1 --usage-derive");
    tool("CARD AUTH key", "-k --id 04 --key-type EC:secp384r1 --usage-derive");
    tool("Retired KEY MAN 1", "-k --id 05 --key-type EC:prime256v1 --usage-derive --always-auth");
    KeyPair rsa = RsaKeys.generate(2048);
    store("06", "privkey --usage-sign", rsa.getPrivate().getEncoded());
    store("06", "cert", CardCertificate.selfSigned("imported", rsa).getEncoded());
    // This slot kept the certificate of its former key.
    tool("Retired", "-k --id 07 --key-type EC:prime256v1 --usage-derive");
    tool("Retired", "--delete-object --type pubkey --id 07");
    PublicKey former = CardKeys.agreementKey(KeyPairGenerator.getInstance("EC")).getPublic();
    store(
        "07",
        "cert",
        CardCertificate.issue("former", former, "ca", rsa.getPrivate(), Optional.empty())
            .getEncoded());
    labelled("other", "softhsm2-util --init-token --free --so-pin 8765 --pin 999999");
    TokenIT.run(
        folder,
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1",
        "-cp",
        System.getProperty("java.class.path"),
        OnToken.class.getName(),
        folder.toString());
  }

  private void store(String id, String type, byte[] der) throws Exception {
    tool(
        "Retired",
        "--id %s --type %s -w %s".formatted(id, type, Files.write(folder.resolve("der"), der)));
  }

  private void tool(String label, String options) throws Exception {
    labelled(label, "pkcs11-tool --module " + SOFTHSM + " --login --pin 123456 " + options);
  }

  private void labelled(String label, String command) throws Exception {
    TokenIT.run(
        folder,
        Stream.concat(Stream.of(command.split(" ")), Stream.of("--label", label))
            .toArray(String[]::new));
  }

  record OnToken(Path file) {
    private static final String URI = "pkcs11:token=PIV%20%231?module-path=" + SOFTHSM;

    public static void main(String[] arguments) throws Exception {
      OnToken test = new OnToken(Path.of(arguments[0], "ada.card"));
      test.refusesUnfitKeysAndWritesNothing();
      test.theSignatureKeyDemandsThePinEachTime();
      test.signsAndAgrees("0x06", "5");
      Files.delete(test.file);
      test.signsAndAgrees("02", "03");
      test.refusesAnAlteredFile();
      test.takeTheNameOfAnotherToken();
      test.changesThePinAndNoticesRemoval();
    }

    private static char[] pin() {
      return "123456".toCharArray();
    }

    private AdoptedLocation choose(String signature, String agreement) {
      return AdoptedLocation.choose(file, "ada", URI, signature, agreement, line -> {});
    }

    private AdoptedLocation read() {
      return AdoptedLocation.in(file, line -> {}).orElseThrow();
    }

    private void refusesUnfitKeysAndWritesNothing() {
      for (String id : List.of("01", "03", "9c", "")) {
        assertThatThrownBy(() -> choose(id, "03"))
            .hasMessageContainingAll("--signature-id", "02 (RSA-2048, SIGN key)");
      }
      for (String id : List.of("02", "04")) {
        assertThatThrownBy(() -> choose("02", id)).hasMessageContaining("no P-256 key");
      }
      assertThatThrownBy(() -> choose("02", "07").create("ada", pin()))
          .hasMessageContaining("does not match its certificate");
      assertThatThrownBy(() -> choose("02", "03").create("ada", "654321".toCharArray()))
          .hasMessageContaining("wrong PIN");
      assertThat(file).doesNotExist();
    }

    private void theSignatureKeyDemandsThePinEachTime() {
      TokenLocation token = (TokenLocation) CardLocation.parse(URI);
      try (CryptokiSession session = token.module().open(token.token())) {
        session.login(Strings.toUTF8ByteArray(pin()));
        Map<Long, Object> privateKey =
            Map.of(CryptokiSession.CKA_CLASS, 3, CryptokiSession.CKA_ID, new byte[] {2});
        session.beginSignature(session.find(privateKey).get(0));
        assertThatThrownBy(() -> session.sign(new byte[1])).hasMessage("CKR_USER_NOT_LOGGED_IN");
      }
    }

    private void signsAndAgrees(String signature, String agreement) throws Exception {
      choose(signature, agreement).create("ada", pin()).close();
      List<String> said = new ArrayList<>();
      AdoptedCard stored = AdoptedCard.parse(file, Files.readString(file));
      TouchPrompt atOnce = new TouchPrompt(said::add, Runnable::run);
      try (ApproverCard card = new AdoptedLocation(file, stored, atOnce).open("", pin())) {
        assertThat(card.name()).isEqualTo("ada");
        for (int i = 0; i < 2; i++) {
          byte[] message = {(byte) i};
          assertThat(RecordKeys.verifyRs256(card.publicKey(), message, card.sign(message)))
              .isTrue();
          FileLocationTest.assertAgrees(card);
        }
      }
      assertThat(said).hasSize(4);
    }

    private void refusesAnAlteredFile() throws IOException {
      assertThatThrownBy(() -> read().open("bo", pin())).hasMessageContaining("belongs to ada");
      assertThatThrownBy(() -> choose("02", "03").create("ada", pin()))
          .hasMessageContaining("exists already");
      assertThatThrownBy(() -> CardLocation.of(file).open("", pin()))
          .hasMessageContaining("cannot host");
      String good = Files.readString(file);
      Files.writeString(file, good.replace("\"03\"", "\"05\""));
      assertThatThrownBy(() -> read().open("", "never sent".toCharArray()))
          .hasMessageContaining("not the one that ada adopted");
      Files.writeString(file, good.substring(0, good.length() / 2));
      assertThatThrownBy(this::read).hasMessageContaining("damaged");
      Files.writeString(file, "\uFEFF" + good.replace("\n", "\r\n"));
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw----"));
      assertThatThrownBy(this::read).hasMessageEndingWith("set mode 0600");
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    /** As if the token's serial number and label had changed. */
    private void takeTheNameOfAnotherToken() throws IOException {
      Files.writeString(
          file, Files.readString(file).replaceFirst("pkcs11:[^?]*", "pkcs11:token=other"));
    }

    private void changesThePinAndNoticesRemoval() throws IOException {
      char[] next = "87654321".toCharArray();
      read().changePin(pin(), next);
      assertThatThrownBy(() -> read().open("", pin())).hasMessageContaining("wrong PIN");
      try (ApproverCard card = read().open("", next)) {
        Files.move(file.resolveSibling("tokens"), file.resolveSibling("removed"));
        assertThatThrownBy(() -> card.sign(new byte[1]))
            .isInstanceOf(CardException.class)
            .hasMessageContaining("insert");
      }
    }
  }
}
