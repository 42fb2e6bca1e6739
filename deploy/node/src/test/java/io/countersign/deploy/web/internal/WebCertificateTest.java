package io.countersign.deploy.web.internal;

import static java.nio.charset.StandardCharsets.UTF_16;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.tls.SelfSigned;
import io.countersign.protocol.internal.io.DurableFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Base64;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WebCertificateTest {
  private Instant now = Instant.now();
  private final Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);
  @TempDir private Path folder = Path.of("");

  private Path file(String name) {
    return folder.resolve(name);
  }

  private void issue(String chain, String key) throws Exception {
    char[] passphrase = {'x'};
    SelfSigned made = SelfSigned.create("localhost", passphrase, now, Duration.ofDays(1));
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(new ByteArrayInputStream(made.keystore().toByteArray()), passphrase);
    Files.writeString(file(chain), pem("CERTIFICATE", made.certificate().getEncoded()));
    Files.writeString(file(key), pem("PRIVATE KEY", store.getKey("tls", passphrase).getEncoded()));
  }

  private static String pem(String label, byte[] der) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(label, Base64.getMimeEncoder().encodeToString(der), label);
  }

  @Test
  void takesARenewalOnlyOnceBothFilesMatch() throws Exception {
    issue("chain", "key");
    WebCertificate certificate = WebCertificate.of(file("chain"), file("key"), clock);
    SSLContext first = certificate.get();

    issue("chain", "next-key");
    now = now.plus(WebCertificate.REREAD);
    assertThat(certificate.get()).isSameAs(first);

    Files.write(file("key"), Files.readAllBytes(file("next-key")));
    now = now.plus(WebCertificate.REREAD);
    assertThat(certificate.get()).isNotSameAs(first);
  }

  @Test
  void readsFilesAsEditorsSaveThem() throws Exception {
    issue("chain", "key");
    Object clean = PemIdentity.read(file("chain"), file("key")).getCertificate();
    String both = Files.readString(file("chain")) + "a note\n" + Files.readString(file("key"));
    Files.writeString(file("both"), both.replace("\n", " \r\n"), UTF_16);
    assertThat(PemIdentity.read(file("both"), file("both")).getCertificate()).isEqualTo(clean);
  }

  @Test
  void readsEachOfJoinedFiles() throws Exception {
    issue("chain", "key");
    String chain = Files.readString(file("chain"));
    Files.writeString(file("joined"), chain.strip() + chain + "\ufeff" + chain);
    assertThat(PemIdentity.certificates(file("joined")))
        .hasSize(3 * PemIdentity.certificates(file("chain")).size());
  }

  @Test
  void namesTheFaultyFile() throws Exception {
    issue("chain", "key");
    issue("other-chain", "other-key");
    Files.writeString(file("cut"), Files.readString(file("key")).substring(0, 60));
    refuses("chain", "other-key", "other-key is not the key of the first certificate");
    refuses("key", "key", "key holds no certificate");
    refuses("chain", "chain", "chain holds no unencrypted PEM key");
    refuses("chain", "cut", "cut is damaged");
    refuses("none", "key", "none is missing");
  }

  private void refuses(String chain, String key, String message) {
    assertThatThrownBy(() -> WebCertificate.of(file(chain), file(key), clock))
        .hasMessageContaining(message);
  }

  @Test
  void keepsAGeneratedCertificateUntilItsHostChangesOrItsEndNears() throws IOException {
    Files.writeString(file("passphrase"), "a long passphrase");
    Files.setPosixFilePermissions(file("passphrase"), PosixFilePermissions.fromString("rw-------"));
    String first = generated("localhost");
    assertThat(generated("localhost")).isEqualTo(first);
    String moved = generated("[::1]");
    assertThat(moved).isNotEqualTo(first).isEqualTo(generated("[::1]"));
    now = now.plus(Duration.ofDays(395));
    assertThat(generated("[::1]")).isNotEqualTo(moved);
  }

  @Test
  void aLastingCertificateIsAnnouncedBeforeItTakesOverAndThenStays() throws IOException {
    DurableFiles.create(file("passphrase"), "a long passphrase".getBytes(StandardCharsets.UTF_8));
    String released = generated("[::1]");
    Path trusted = file(WebCertificate.GENERATED);
    WebCertificate tls = WebCertificate.lasting(folder, "[::1]", file("passphrase"), clock);
    Instant firstEnd = tls.end();
    String both = Files.readString(trusted);
    assertThat(both).startsWith(released).isNotEqualTo(released);

    now = now.plus(Duration.ofDays(395));
    assertThat(tls.end()).isEqualTo(firstEnd);
    now = now.plus(Duration.ofDays(3));
    Instant secondEnd = tls.end();
    assertThat(secondEnd).isAfter(now);
    now = now.plus(Duration.ofDays(3650));
    assertThat(tls.end()).isEqualTo(secondEnd);
    assertThat(released + Files.readString(trusted)).isEqualTo(both);
  }

  private String generated(String host) throws IOException {
    WebCertificate.generated(folder, host, file("passphrase"), clock);
    return Files.readString(file(WebCertificate.GENERATED));
  }
}
