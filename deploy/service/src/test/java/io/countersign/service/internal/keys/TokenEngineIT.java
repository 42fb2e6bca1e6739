package io.countersign.service.internal.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.Ci;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.ops.Call;
import io.countersign.service.internal.ops.Input;
import io.countersign.service.internal.ops.Operations;
import io.countersign.service.internal.ops.Result;
import io.countersign.service.internal.policy.Caller;
import io.countersign.service.internal.policy.Mechanism;
import io.countersign.service.internal.policy.Operation;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.policy.PolicyReader;
import io.countersign.service.internal.policy.Sentence;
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
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenEngineIT {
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
      for (Mechanism mechanism : Mechanism.values()) {
        if (!mechanism.isRsa()) { // Generating 3072-bit keys takes seconds.
          assertInteroperates(mechanism, hardware, software);
          assertInteroperates(mechanism, software, hardware);
        }
      }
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

    private static void assertInteroperates(Mechanism mechanism, KeyServer from, KeyServer to) {
      List<Operation> ops =
          switch (mechanism.kind()) {
            case ENCRYPTION -> List.of(Operation.ENCRYPT, Operation.DECRYPT);
            case MAC -> List.of(Operation.MAC, Operation.VERIFY_MAC);
            case SIGNATURE -> List.of(Operation.SIGN, Operation.VERIFY);
          };
      byte[] data = {1, 2, 3};
      for (boolean managed : List.of(true, false)) {
        Policy policy =
            PolicyReader.parse(
                """
                domain = test, serial = 1, types { t { max-size = 64 } }
                labels { %4$s { mechanism = %1$s } }
                rules = [{ who = "local:a", op = %2$s, from = a, to = b, type = t, label = %4$s, managed = %3$s }]
                """
                    .formatted(
                        mechanism, ops, managed, mechanism.toString().toLowerCase(Locale.ROOT)));
        byte[] made = ((Result.Data) perform(from, policy, ops.get(0), Input.of(data))).bytes();
        if (mechanism.kind() == Mechanism.Kind.ENCRYPTION) {
          Result opened = perform(to, policy, ops.get(1), Input.of(made));
          assertThat(((Result.Data) opened).bytes()).isEqualTo(data);
        } else {
          Input input = managed ? Input.of(made) : new Input(data, made, 0, Duration.ZERO);
          assertThat(((Result.Verdict) perform(to, policy, ops.get(1), input)).valid()).isTrue();
        }
      }
    }

    @SuppressWarnings("NullAway") // No rule names a ring key.
    private static Result perform(KeyServer keys, Policy policy, Operation op, Input input) {
      Call call = new Call(policy, Caller.named("local:a"), new Sentence(op, "a", "b", "t"));
      return new Operations(keys, null).perform(call, input);
    }

    private static void assertSigns(KeyServer server, KeyType type, String algorithm)
        throws GeneralSecurityException {
      KeyHandle handle = server.current(TestKeys.label(type.name(), type), "");
      assertThat(Probes.encoded(handle)).isNull();
      byte[] signed =
          handle.use((key, provider) -> {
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
