package io.countersign.deploy.config.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenChoicesTest {
  @ParameterizedTest
  @ValueSource(strings = {"YUBIHSM_PKCS11_CONF", "P11NETHSM_CONFIG_FILE", "KMS_PKCS11_CONFIG"})
  void aVendorsSettingsAreStoredWithAFullPath(String name, @TempDir Path folder)
      throws IOException {
    Path pin = folder.resolve("pin");
    DurableFiles.create(pin, new byte[] {'7'});
    assertThat(
            TokenChoices.of("pkcs11:?module-path=/p.so", pin, Map.of(name, "hsm.conf"), line -> {})
                .tokenOf("amber")
                .environment())
        .containsEntry(name, Path.of("hsm.conf").toAbsolutePath().toString());
  }
}
