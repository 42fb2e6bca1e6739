package io.countersign.service.internal.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.Ci;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.storage.MemoryStorage;
import io.countersign.service.internal.storage.Storage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.AuthProvider;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.Signature;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.crypto.Mac;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenEngineTest {
  private static final Path SOFTHSM = Path.of("/usr/lib/softhsm/libsofthsm2.so");

  /** Runs in a child process, because SoftHSM2 is configured by an environment variable. */
  @Test
  void usesKeysInSoftHsmUntilItIsRemoved(@TempDir Path folder) throws Exception {
    Ci.require(Files.exists(SOFTHSM), "SoftHSM2 is not installed (Debian: softhsm2)");
    Path conf = folder.resolve("conf");
    Files.writeString(conf, "directories.tokendir = " + Files.createDirectory(folder.resolve("t")));
    String init = "softhsm2-util --init-token --free --label t --so-pin 8765 --pin 1234";
    for (ProcessBuilder builder :
        List.of(new ProcessBuilder(init.split(" ", -1)), Probes.java(OnToken.class, folder))) {
      builder.environment().put("SOFTHSM2_CONF", conf.toString());
      Path log = folder.resolve("log");
      Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
      try {
        assertThat(process.onExit().get(2, TimeUnit.MINUTES).exitValue())
            .as(Files.readString(log))
            .isZero();
      } finally {
        process.destroyForcibly();
      }
    }
  }

  static final class OnToken {
    private static final Label AES = TestKeys.label("aes", KeyType.AES_256);

    private OnToken() {}

    private static Engine token(Path pinFile, String pin) throws IOException {
      DurableFiles.replace(pinFile, pin.getBytes(StandardCharsets.UTF_8));
      return new EngineSettings.Token("hsm", SOFTHSM, "t", pinFile).open();
    }

    public static void main(String[] arguments) throws Exception {
      Path folder = Path.of(arguments[0]);
      Engine wrong = token(folder.resolve("pin"), "4321");
      assertThatThrownBy(wrong::fingerprint).hasMessageContaining("refused the PIN");
      Engine token = token(folder.resolve("pin"), "1234\n");
      assertThatThrownBy(wrong::fingerprint).hasMessageContaining("refused the PIN");
      Octets fingerprint = token.fingerprint();

      Storage storage = new MemoryStorage();
      KeyServer software = TestKeys.open(storage);
      KeyServer hardware = TestKeys.open(storage, Clock.systemUTC(), List.of(token));
      KeyHandle aes = hardware.current(AES, "");
      byte[] sealed = Probes.seal(aes);
      Probes.assertOpens(software.current(AES, ""), sealed);
      assertThat(Probes.encoded(aes)).isNull();
      assertThatThrownBy(() -> Probes.assertOpens(aes, new byte[40]))
          .isInstanceOf(GeneralSecurityException.class);
      Probes.assertOpens(aes, sealed);
      Label hmac = TestKeys.label("mac", KeyType.HMAC_256);
      assertThat(mac(hardware.current(hmac, ""))).isEqualTo(mac(software.current(hmac, "")));
      assertSigns(hardware, KeyType.EC_P256, "SHA256withECDSA");
      assertSigns(hardware, KeyType.RSA_2048, "SHA256withRSA");

      Key escaped = aes.use((key, provider) -> key);
      Provider sun = providerOf(aes);
      hardware.close();
      assertThatThrownBy(() -> Gcm.seal(escaped, sun, Octets.EMPTY, new byte[1]));
      assertThat(token.fingerprint()).isEqualTo(fingerprint);

      AuthProvider login =
          (AuthProvider)
              providerOf(
                  TestKeys.open(storage, Clock.systemUTC(), List.of(token)).current(AES, ""));
      KeyServer both =
          TestKeys.open(storage, Clock.systemUTC(), List.of(token, SoftwareEngine.builtIn()));
      for (int i = 0; i < 8; i++) {
        if (i == 4) {
          login.logout(); // SoftHSM2 would keep the session objects of a removed token.
          Files.move(folder.resolve("t"), folder.resolve("removed"));
        }
        Probes.assertOpens(both.current(AES, ""), sealed);
      }
      assertThat(both.engines()).extracting(EngineStatus::uses).containsExactly(2L, 6L);
      assertThat(both.engines().get(0).problem()).contains("engine hsm");
    }

    private static Provider providerOf(KeyHandle handle) throws GeneralSecurityException {
      return handle.use((key, provider) -> Optional.ofNullable(provider)).orElseThrow();
    }

    private static byte[] mac(KeyHandle handle) throws GeneralSecurityException {
      return handle.use(
          (key, provider) -> {
            Mac mac =
                provider == null
                    ? Mac.getInstance("HmacSHA256")
                    : Mac.getInstance("HmacSHA256", provider);
            mac.init(key);
            return mac.doFinal(new byte[3]);
          });
    }

    private static void assertSigns(KeyServer server, KeyType type, String algorithm)
        throws GeneralSecurityException {
      KeyHandle handle = server.current(TestKeys.label(type.name(), type), "");
      assertThat(Probes.encoded(handle)).isNull();
      byte[] signed =
          handle.use(
              (key, provider) -> {
                Signature signer = Signature.getInstance(algorithm, provider);
                signer.initSign((PrivateKey) key);
                signer.update((byte) 1);
                return signer.sign();
              });
      Signature verifier = Signature.getInstance(algorithm);
      verifier.initVerify(handle.publicKey().orElseThrow());
      verifier.update((byte) 1);
      assertThat(verifier.verify(signed)).isTrue();
    }
  }
}
