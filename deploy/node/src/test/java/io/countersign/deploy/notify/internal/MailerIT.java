package io.countersign.deploy.notify.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;
import com.sun.net.httpserver.HttpServer;
import io.countersign.deploy.config.NotifyConfig;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** XOAUTH2, against a mock token service and an SMTP server that knows the token "good". */
class MailerIT {
  private final List<String> forms = new CopyOnWriteArrayList<>();
  private volatile String answer = "{\"access_token\":\"good\",\"expires_in\":3599}";
  private Instant now = Instant.EPOCH;
  private final AccessTokens tokens = new AccessTokens(() -> now);
  private GreenMail smtp;
  private HttpServer service;
  private NotifyConfig.Mail mail;

  @BeforeEach
  void start(@TempDir Path folder) throws Exception {
    ServerSetup setup = new ServerSetup(0, "127.0.0.1", "smtp");
    setup.setServerStartupTimeout(60_000);
    smtp = new GreenMail(setup);
    smtp.start();
    smtp.setUser("ring@example.org", "good");
    service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    service.createContext(
        "/token",
        call -> {
          forms.add(new String(call.getRequestBody().readAllBytes(), UTF_8));
          call.sendResponseHeaders(answer.contains("error") ? 401 : 200, 0);
          call.getResponseBody().write(answer.getBytes(UTF_8));
          call.close();
        });
    service.start();
    Files.setPosixFilePermissions(
        Files.writeString(folder.resolve("secret"), "a&b+c\r\n"),
        PosixFilePermissions.fromString("rw-------"));
    String text =
        """
        mail {
          server { host = "127.0.0.1", port = %d }
          from = "ring@example.org", user = "ring@example.org", to {}
          oauth { token-url = "http://localhost:%d/token", client-id = app, client-secret-file = secret }
        }
        """
            .formatted(smtp.getSmtp().getPort(), service.getAddress().getPort());
    NotifyConfig.Mail read =
        NotifyConfig.read(Files.writeString(folder.resolve("conf"), text)).mail().orElseThrow();
    mail = new NotifyConfig.Mail(read.server(), "none", read.login(), read.from(), Map.of());
  }

  @AfterEach
  void stop() {
    service.stop(0);
    smtp.stop();
  }

  private void sendAt(long second) throws Exception {
    now = Instant.ofEpochSecond(second);
    Mailer.send(mail, tokens, "ada@example.org", "subject", "text");
  }

  @Test
  void aTokenServesUntilShortlyBeforeItsEnd() throws Exception {
    sendAt(0);
    sendAt(3500);
    assertThat(forms)
        .containsExactly(
            "grant_type=client_credentials&client_id=app&client_secret=a%26b%2Bc"
                + "&scope=https%3A%2F%2Foutlook.office365.com%2F.default");
    sendAt(3550);
    assertThat(forms).hasSize(2);
    assertThat(smtp.getReceivedMessages()).hasSize(3);
  }

  @Test
  void aRefusedTokenIsNotUsedAgainAndEachRefusalNamesItsCause() {
    answer = answer.replace("good", "stale");
    assertThatThrownBy(() -> sendAt(0)).hasMessageContaining("may send as ring@example.org");
    answer = "{\"error\":\"invalid_client\",\"error_description\":\"a&b+c has\\r\\nexpired\"}";
    assertThatThrownBy(() -> sendAt(1)).hasMessageContaining("answered 401 (... has expired)");
    assertThat(smtp.getReceivedMessages()).isEmpty();
  }
}
