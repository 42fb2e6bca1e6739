package io.countersign.deploy.notify.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import io.countersign.deploy.config.NotifyConfig;
import io.countersign.protocol.internal.subject.NamedFile;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Chat messages, as a mock of the incoming webhooks on loopback receives them. */
class ChatMessageIT {
  private static final String LINK = "https://console.example.org/#/request/" + "ab".repeat(32);
  private static final String MARKUP =
      "` @all <!channel> <https://a.example|here> [here](https://a.example) {{{DATE(x)}} &lt;";

  @TempDir Path directory;

  private static Notice notice(String text, Map<String, String> links) {
    return new Notice(
        1,
        Notice.WAITING,
        "harbour",
        "ab".repeat(32),
        "ci",
        "main",
        text,
        "2030-01-01T00:00:00Z",
        List.copyOf(links.keySet()),
        "",
        "Document: sign " + text,
        text,
        Map.of("repository", "acme/app", "branch", text + "\n@here", "commit", "c0ffee"),
        links,
        "",
        "",
        new NamedFile(text, 7, "cd".repeat(32), "rpm", Map.of()),
        null,
        null);
  }

  private JsonNode posted(String chat) throws Exception {
    return posted(chat, notice(MARKUP, Map.of("ada", LINK, "bo", LINK)));
  }

  private JsonNode posted(String chat, Notice notice) throws Exception {
    CompletableFuture<byte[]> body = new CompletableFuture<>();
    HttpServer mock =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), 0);
    mock.createContext(
        "/hook",
        call -> {
          body.complete(call.getRequestBody().readAllBytes());
          boolean valid =
              call.getRequestMethod().equals("POST")
                  && "sp=%2Frun&sig=1".equals(call.getRequestURI().getRawQuery())
                  && "application/json".equals(call.getRequestHeaders().getFirst("Content-Type"));
          int accepted = chat.equals("teams") ? 202 : 200;
          call.sendResponseHeaders(valid ? accepted : 400, -1);
          call.close();
        });
    mock.start();
    try (var notifier = new ApproverNotifier(directory, "harbour", Clock.systemUTC(), List.of())) {
      String setting =
          chat + " = \"http://127.0.0.1:" + mock.getAddress().getPort() + "/hook?sp=%2Frun&sig=1\"";
      NotifyConfig config =
          NotifyConfig.read(Files.writeString(directory.resolve(NotifyConfig.FILE), setting));
      notifier.messages(config, notice).get(0).delivery().attempt();
      return new ObjectMapper().readTree(body.get());
    } finally {
      mock.stop(0);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"slack", "mattermost", "teams"})
  void showsTheNoteAsAClaimAndTheJobButNoForeignAddress(String chat) throws Exception {
    assertThat(posted(chat).toString())
        .containsSubsequence("Document: sign", "ci says: ", LINK)
        .contains("CI repository: acme/app", "CI branch: ", "CI commit: c0ffee")
        .doesNotContain("a.example");
  }

  @ParameterizedTest
  @ValueSource(strings = {"slack", "mattermost", "teams"})
  void showsAReasonAsText(String chat) throws Exception {
    for (String event : List.of(Notice.REFUSAL, Notice.ENDED)) {
      Notice refusal =
          new Notice(
              1,
              event,
              "harbour",
              "ab",
              "ci",
              "main",
              "",
              "",
              List.of(),
              "refused",
              "Document",
              "",
              Map.of(),
              Map.of(),
              "bo",
              "wrong tag " + MARKUP,
              null,
              null,
              null);
      assertThat(posted(chat, refusal).toString())
          .contains("wrong tag")
          .doesNotContain("a.example", chat.equals("teams") ? "{{" : "<");
    }
  }

  @Test
  void theEndOfARequestQuotesEveryRefusalWhole() {
    String reason = ("ada declined (image nginx:latest: " + "x".repeat(230) + "), ").repeat(3);
    Notice ended =
        new Notice(
            1,
            Notice.ENDED,
            "harbour",
            "ab",
            "ci",
            "main",
            "",
            "",
            List.of(),
            "refused",
            "Document",
            "",
            Map.of(),
            Map.of(),
            "",
            reason,
            null,
            null,
            null);

    List<String> lines = ChatMessage.of(ended).lines();
    assertThat(String.join("\n", lines).replace("\n... ", "")).contains(reason);
    assertThat(lines).allMatch(line -> line.length() <= 600);
  }

  @Test
  void slackGetsMarkupOnlyForTheLink() throws Exception {
    JsonNode message = posted("slack");

    assertThat(message.get("text").asText()).contains("&lt;!channel&gt;", "&amp;lt;");
    assertThat(message.toString()).containsOnlyOnce("<");
    assertThat(message.get("blocks").findValues("text"))
        .filteredOn(text -> !text.get("type").asText().equals("plain_text"))
        .extracting(text -> text.get("text").asText())
        .containsExactly("<" + LINK + "|Open the console of ada, bo>");
  }

  @Test
  void mattermostGetsOnlyTheLinkOutsideCodeSpans() throws Exception {
    String text = posted("mattermost").get("text").asText();

    assertThat(text).contains("@all").doesNotContain("<", "``");
    assertThat(text.replaceAll("`[^`\n]+`\n", ""))
        .isEqualTo("#### [Open the console of ada, bo](" + LINK + ")");
  }

  @Test
  void teamsGetsACardWithoutMarkdownOrMentions() throws Exception {
    JsonNode message = posted("teams");

    assertThat(message.at("/attachments/0/contentType").asText())
        .isEqualTo("application/vnd.microsoft.card.adaptive");
    assertThat(message.findValuesAsText("type"))
        .containsOnly(
            "message", "AdaptiveCard", "RichTextBlock", "TextRun", "ActionSet", "Action.OpenUrl");
    assertThat(message.findValuesAsText("url")).containsExactly(LINK);
    assertThat(message.toString()).doesNotContain("{{");
  }

  @Test
  void aLargeNoticeStaysWithinEachSystemsLimits() throws Exception {
    Map<String, String> links = new TreeMap<>();
    for (int i = 0; i < 300; i++) {
      links.put("person-" + i, LINK + "/role-" + i % 60);
    }

    JsonNode blocks = posted("slack", notice("&".repeat(2000), links)).get("blocks");
    assertThat(blocks)
        .hasSizeLessThanOrEqualTo(50)
        .allSatisfy(block -> assertThat(block.at("/text/text").asText()).hasSizeBetween(1, 3000));
    Notice wide = notice("語".repeat(2000), links);
    assertThat(posted("mattermost", wide).get("text").asText()).hasSizeLessThan(16_383);
    assertThat(posted("teams", wide).toString().getBytes(UTF_8)).hasSizeLessThan(28_000);
  }
}
