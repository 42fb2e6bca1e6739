package io.countersign.deploy.notify.internal;

import io.countersign.protocol.evidence.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A notice in the formats of chat systems' incoming webhooks. The title and lines hold a
 * requester's text, so they go only where the system interprets no markup. The links come from the
 * settings.
 */
record ChatMessage(String title, List<String> lines, List<Link> links) {
  /** With these bounds a message stays within Slack's 50 blocks and the 28 KB of Teams. */
  private static final int MAX_LINKS = 20;

  private static final int MAX_LABEL = 100;

  record Link(String label, String url) {}

  static ChatMessage of(Notice notice) {
    List<String> lines = new ArrayList<>(NoticeText.details(notice, notice.people()));
    NoticeText.command(notice).ifPresent(lines::add);
    Map<String, String> names = new LinkedHashMap<>();
    notice.links().forEach((name, url) -> names.merge(url, name, (a, b) -> a + ", " + b));
    List<Link> links =
        names.entrySet().stream()
            .limit(MAX_LINKS)
            .map(one ->
                new Link(
                    NoticeText.cut("Open the console of " + one.getValue(), MAX_LABEL),
                    one.getKey()))
            .toList();
    return new ChatMessage(NoticeText.title(notice), lines, links);
  }

  /** Returns the JSON for a system, named as in {@code notify.conf}. */
  byte[] payload(String chat) {
    return Json.write(
        switch (chat) {
          case "slack" -> slack();
          case "mattermost" -> mattermost();
          case "teams" -> teams();
          default -> throw new IllegalArgumentException("unknown chat system " + chat);
        });
  }

  /** Block Kit. Links are not buttons, because Slack reports each click to an app. */
  private Map<String, Object> slack() {
    List<Object> blocks = new ArrayList<>();
    blocks.add(slackLine(title));
    lines.forEach(line -> blocks.add(slackLine(line)));
    for (Link link : links) {
      String markup = "<" + link.url() + "|" + link.label() + ">";
      blocks.add(
          Map.of(
              "type",
              "section",
              "text",
              Map.of("type", "mrkdwn", "text", markup, "verbatim", true)));
    }
    return Map.of(
        "text",
        slackEscaped(title),
        "mrkdwn",
        false,
        "unfurl_links",
        false,
        "unfurl_media",
        false,
        "blocks",
        blocks);
  }

  private static Map<String, Object> slackLine(String line) {
    return Map.of(
        "type",
        "section",
        "text",
        Map.of("type", "plain_text", "text", slackEscaped(line), "emoji", false));
  }

  private static String slackEscaped(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
  }

  /** Markdown, which cannot be turned off. Mattermost finds no mentions or links in code. */
  private Map<String, Object> mattermost() {
    List<String> text = new ArrayList<>();
    text.add("#### " + codeSpan(title));
    lines.forEach(line -> text.add(codeSpan(line)));
    links.forEach(link -> text.add("[" + link.label() + "](" + link.url() + ")"));
    return Map.of("text", String.join("\n", text));
  }

  /** The server rewrites Slack's markup in angle brackets before it reads the Markdown. */
  private static String codeSpan(String text) {
    return "`" + text.replace('`', '\'').replace('<', '‹').replace('>', '›') + "`";
  }

  /** An Adaptive Card, the format of Workflows. It declares no entities, so it mentions nobody. */
  private Map<String, Object> teams() {
    List<Object> body = new ArrayList<>();
    body.add(teamsLine(title, "Bolder"));
    lines.forEach(line -> body.add(teamsLine(line, "Default")));
    for (Link link : links) {
      Object open = Map.of("type", "Action.OpenUrl", "title", link.label(), "url", link.url());
      body.add(Map.of("type", "ActionSet", "actions", List.of(open)));
    }
    Object card =
        Map.of(
            "$schema",
            "http://adaptivecards.io/schemas/adaptive-card.json",
            "type",
            "AdaptiveCard",
            "version",
            "1.2",
            "body",
            body);
    return Map.of(
        "type",
        "message",
        "attachments",
        List.of(Map.of("contentType", "application/vnd.microsoft.card.adaptive", "content", card)));
  }

  /** Unlike a TextBlock, a TextRun has no Markdown. Two braces would start a date function. */
  private static Map<String, Object> teamsLine(String line, String weight) {
    Object run =
        Map.of("type", "TextRun", "text", line.replaceAll("\\{(?=\\{)", "{ "), "weight", weight);
    return Map.of("type", "RichTextBlock", "inlines", List.of(run));
  }
}
