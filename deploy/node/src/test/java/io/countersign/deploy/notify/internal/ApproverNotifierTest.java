package io.countersign.deploy.notify.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.NotifyConfig;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SigningRequest;
import jakarta.mail.internet.MimeMessage;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Notifications against an SMTP server and a web server on loopback. */
class ApproverNotifierTest {
  private static final String ID = "ab".repeat(32);
  private static final Notice WAITING =
      Notice.waiting(
          "harbour",
          ID,
          new SigningRequest(
              1,
              "main",
              "document",
              "RSASSA-PKCS1-v1_5-SHA256",
              "any",
              ID,
              5,
              "Größe %s.txt",
              "content",
              "pipeline",
              1,
              86_401,
              "cd".repeat(16)),
          List.of("ada", "bo"));

  @TempDir Path directory;
  private GreenMail smtp;
  private ApproverNotifier notifier;

  private record Post(Headers headers, String body) {}

  @BeforeEach
  void start() {
    ServerSetup setup = new ServerSetup(0, "127.0.0.1", "smtp");
    setup.setServerStartupTimeout(60_000);
    smtp = new GreenMail(setup);
    notifier =
        new ApproverNotifier(
            directory, "harbour", Clock.systemUTC(), List.of(Duration.ofMillis(1)));
  }

  @AfterEach
  void stop() {
    notifier.close();
    smtp.stop();
  }

  private NotifyConfig configure(String text) throws IOException {
    return NotifyConfig.read(Files.writeString(directory.resolve(NotifyConfig.FILE), text));
  }

  private NotifyConfig configureMail(String security) throws IOException {
    smtp.start();
    return configure(
        """
        mail {
          server { host = "127.0.0.1", port = %d }
          security = %s
          from = "Ring <ring@example.org>"
          to { ada = "ada@example.org", cy = "cy@example.org" }
        }
        """
            .formatted(smtp.getSmtp().getPort(), security));
  }

  @Test
  void mailsOnlyTheAwaitedPeopleWhoHaveAnAddress() throws Exception {
    NotifyConfig config = configureMail("none");

    notifier.send(WAITING);

    assertThat(notifier.messages(config, WAITING)).hasSize(1);
    assertThat(smtp.waitForIncomingEmail(60_000, 1)).isTrue();
    MimeMessage mail = smtp.getReceivedMessages()[0];
    assertThat(mail.getHeader("To")).containsExactly("ada@example.org");
    assertThat(mail.getSubject())
        .isEqualTo("[harbour] pipeline asks for a signature with key main");
    assertThat((String) mail.getContent()).contains("\"Größe %s.txt\"", "countersign inbox " + ID);
  }

  @Test
  void sendsNothingInClearToAServerWithoutStartTls() throws Exception {
    ApproverNotifier.Message mail = notifier.messages(configureMail("starttls"), WAITING).get(0);

    assertThatThrownBy(mail.delivery()::attempt).hasMessageContaining("STARTTLS is required");
    assertThat(smtp.getReceivedMessages()).isEmpty();
  }

  @Test
  void signsEachPostAndRetriesItUnderTheSameId() throws Exception {
    BlockingQueue<Post> posts = new LinkedBlockingQueue<>();
    AtomicInteger calls = new AtomicInteger();
    HttpServer web =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);
    web.createContext(
        "/",
        call -> {
          Post post =
              new Post(
                  call.getRequestHeaders(),
                  new String(call.getRequestBody().readAllBytes(), UTF_8));
          call.sendResponseHeaders(calls.getAndIncrement() == 0 ? 503 : 204, -1);
          call.close();
          posts.add(post);
        });
    web.start();
    try {
      configure("webhook = \"http://127.0.0.1:" + web.getAddress().getPort() + "/hook\"");
      notifier.send(WAITING);
      Post first = posts.poll(60, TimeUnit.SECONDS);
      Post second = posts.poll(60, TimeUnit.SECONDS);

      String id = second.headers().getFirst("webhook-id");
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(WebhookSecret.of(directory), "HmacSHA256"));
      mac.update((id + "." + second.headers().getFirst("webhook-timestamp") + ".").getBytes(UTF_8));
      assertThat(first.headers().getFirst("webhook-id")).isEqualTo(id);
      assertThat(second.headers().getFirst("webhook-signature"))
          .isEqualTo(
              "v1,"
                  + Base64.getEncoder().encodeToString(mac.doFinal(second.body().getBytes(UTF_8))));
      assertThat(Json.read("test", second.body().getBytes(UTF_8), Notice.class)).isEqualTo(WAITING);
    } finally {
      web.stop(0);
    }
  }

  @Test
  void reportsAllProblemsOfTheFileAtOnce() {
    assertThatThrownBy(
            () ->
                configure(
                    """
                    webhook = "ftp://example.org"
                    mail {
                      server { host = localhost, port = 25 }
                      security = none, user = ring, password-file = smtp.password
                      from = "ring@example.org\\r\\nBcc: other@example.org"
                      to { ada = "ada", Bo = "bo@example.org" }
                    }
                    """))
        .isInstanceOf(ConfigException.class)
        .hasMessageContainingAll(
            "webhook must be http",
            "travels in clear",
            "mail.from must be",
            "mail.to.ada must be",
            "mail.to.Bo");
  }
}
