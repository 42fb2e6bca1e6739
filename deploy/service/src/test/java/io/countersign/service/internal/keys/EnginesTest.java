package io.countersign.service.internal.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.config.ConfigBlocks;
import io.countersign.protocol.internal.io.FileAccess;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.service.internal.storage.MemoryStorage;
import io.countersign.service.internal.storage.Storage;
import io.countersign.service.internal.storage.StorageException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.ProviderException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EnginesTest {
  private static final Label LABEL = TestKeys.label("a", KeyType.AES_256);

  private final Probes.Time time = new Probes.Time();
  private final MemoryStorage storage = new MemoryStorage();
  private final Set<String> enrolled = new HashSet<>(Set.of("one", "two"));

  private KeyServer open(int cacheSize, Engine... engines) {
    return KeyServer.open(
        new Roots(List.of(TestKeys.root()), () -> 1, /* askedForEarlier= */ false),
        TestKeys.DOMAIN,
        storage,
        new KeySettings(cacheSize, Duration.ZERO, false, List.of(), false),
        List.of(engines),
        engine -> enrolled.contains(engine.name()),
        event -> {},
        time);
  }

  /** A software engine with a switch. */
  private static final class Switched extends Engine {
    private final Engine inner = SoftwareEngine.builtIn();
    boolean broken;

    Switched(String name) {
      super(name, "software");
    }

    private void check() {
      if (broken) {
        throw new ProviderException("CKR_DEVICE_REMOVED");
      }
    }

    @Override
    byte[] checkBlock() throws GeneralSecurityException {
      check();
      return inner.checkBlock();
    }

    @Override
    boolean supports(KeyType type) {
      return true;
    }

    @Override
    Loaded load(KeyType type, Material key) throws GeneralSecurityException {
      Loaded loaded = inner.load(type, key);
      return new Loaded() {
        @Override
        public <T> T use(KeyHandle.Use<T> use) throws GeneralSecurityException {
          check();
          return loaded.use(use);
        }
      };
    }

    @Override
    void disconnect() {
      inner.disconnect();
    }
  }

  private static List<Long> usesAfterFourCalls(KeyServer server) throws GeneralSecurityException {
    KeyHandle key = server.current(LABEL, "a");
    Probes.assertOpens(key, Probes.seal(key));
    Probes.assertOpens(key, Probes.seal(key));
    return server.engines().stream().map(EngineStatus::uses).toList();
  }

  @Test
  void spreadsTheLoadOverEnrolledEnginesThatWork() throws Exception {
    Switched one = new Switched("one");
    KeyServer server = open(10, one, new Switched("two"), new Switched("stranger"));
    assertThat(usesAfterFourCalls(server)).containsExactly(2L, 2L, 0L);
    assertThat(server.engines().get(2).problem()).contains("service engine");
    assertThat(server.engines().get(2).fingerprint()).hasSize(64);

    one.broken = true;
    assertThat(usesAfterFourCalls(server)).containsExactly(2L, 6L, 0L);
    assertThat(server.engines().get(0).problem()).contains("CKR_DEVICE_REMOVED");
    one.broken = false;
    time.pass(Engines.REST);
    assertThat(usesAfterFourCalls(server)).containsExactly(4L, 8L, 0L);

    enrolled.clear();
    assertThatThrownBy(() -> usesAfterFourCalls(server)).hasMessageContaining("no enrolled engine");
    assertThat(server.cached()).isZero();
    assertThat(Probes.encoded(server.current(BaseKey.TOKEN.label(), ""))).hasSize(32);
  }

  @Test
  void cachesAFewKeysUntilExpiryOrLogoff() throws Exception {
    KeyServer server = open(2, SoftwareEngine.builtIn());
    for (String name : List.of("x", "y", "z")) {
      Probes.seal(server.current(TestKeys.label(name, KeyType.AES_256), name));
    }
    assertThat(server.cached()).isEqualTo(2);
    server.flush("z");
    assertThat(server.cached()).isEqualTo(1);
    time.pass(LABEL.cache());
    server.refresh();
    assertThat(server.cached()).isZero();
  }

  @Test
  void onlyCachedKeysOutlastTheStore() throws Exception {
    AtomicBoolean away = new AtomicBoolean();
    Storage failing =
        new MemoryStorage() {
          @Override
          public Optional<Row> get(String name) {
            if (away.get()) {
              throw new StorageException("away", null);
            }
            return super.get(name);
          }
        };
    KeyServer server = TestKeys.open(failing, time, TestKeys.SETTINGS.openEngines());
    Label never = new Label("n", "m", KeyType.AES_256, Duration.ZERO, false, false, 1);
    Probes.seal(server.current(never, "a"));
    server.prefetch(List.of(never));
    assertThat(server.cached()).isZero();
    byte[] sealed = Probes.seal(server.current(LABEL, "a"));

    away.set(true);
    Probes.assertOpens(server.current(LABEL, "a"), sealed);
    assertThatThrownBy(() -> server.current(never, "a")).hasMessage("away");
    time.pass(LABEL.cache());
    assertThatThrownBy(() -> server.current(LABEL, "a")).hasMessage("away");
  }

  @Test
  void readsAKeyFileAsPeopleSaveIt(@TempDir Path folder) throws Exception {
    Path file = Files.createFile(folder.resolve("kek"), FileAccess.privateFile(folder));
    EngineSettings settings = new EngineSettings.Software("one", file);
    String hex = "ab".repeat(32);
    Files.writeString(file, hex);
    Octets expected = settings.open().fingerprint();
    Files.writeString(file, "\uFEFF" + hex.toUpperCase(Locale.ROOT) + " \r\n");
    assertThat(settings.open().fingerprint()).isEqualTo(expected);
    Files.writeString(file, "cd".repeat(32));
    assertThat(settings.open().fingerprint()).isNotEqualTo(expected);
    Files.writeString(file, "abab");
    assertThatThrownBy(() -> settings.open().fingerprint()).hasMessageContaining("64 hexadecimal");
  }

  @Test
  void readsItsSettings(@TempDir Path folder) throws Exception {
    Function<String, KeySettings> read =
        text -> ConfigBlocks.read("keys", text, folder, KeySettings::read);
    assertThat(read.apply("")).isEqualTo(KeySettings.DEFAULT);
    Path file = Files.createFile(folder.resolve("f"), FileAccess.privateFile(folder));
    String soft = "{ name = s, kind = software, key-file = f }";
    String hsm = "{ name = h, kind = pkcs11, library = f, token = t, pin-file = f }";
    assertThat(read.apply("engines = [" + soft + "," + hsm + "]").engines())
        .containsExactly(
            new EngineSettings.Software("s", file), new EngineSettings.Token("h", file, "t", file));
    assertThatThrownBy(() -> read.apply("engines = [" + soft + "," + soft + "]"))
        .hasMessageContaining("is taken");
    assertThatThrownBy(() -> read.apply("built-in-engine = false, cache-size = 0"))
        .hasMessageContainingAll("no engine", "cache-size");
  }
}
