package io.countersign.deploy.notify.internal;

import io.countersign.protocol.evidence.internal.form.Remarks;
import io.countersign.protocol.internal.subject.NamedFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The wording of a notice for people, as plain text. Mail and chat programs turn addresses into
 * links, so those in a requester's text are defanged, as in {@code https[:]//example[.]org}.
 */
final class NoticeText {
  /** Slack takes 3,000 characters, and its escapes have up to five for one. */
  private static final int MAX_LINE = 590;

  /** Holds ten of the longest refusals, and keeps a message within what Teams takes. */
  private static final int MAX_FOLDS = 5;

  /** A scheme with its host, or a host name with a path. */
  private static final Pattern ADDRESS = Pattern.compile("://[^\\s/]*|\\.\\p{L}{2,}(:[0-9]+)?/");

  private NoticeText() {}

  static String title(Notice notice) {
    return line(
        switch (notice.event()) {
          case Notice.REMINDER -> notice.summary() + " (reminder)";
          case Notice.REFUSAL -> "Refused by " + notice.refusedBy() + ": " + notice.summary();
          case Notice.ENDED -> notice.summary() + " (" + notice.outcome() + ")";
          default -> notice.summary();
        });
  }

  /** Returns the lines below the title, for a message to these people. */
  static List<String> details(Notice notice, List<String> people) {
    Notice.PauseFacts pause = notice.pause();
    if (pause != null) {
      return folded(
          "Paused in ring %s by %s at %s.".formatted(notice.ring(), pause.person(), pause.at()),
          "Reason: " + (notice.reason().isEmpty() ? "none given" : Remarks.quoted(notice.reason())),
          "Your console and 'countersign inbox' show what is paused now.");
    }
    if (List.of(Notice.DEVICE_PAUSED, Notice.DEVICE_RESUMED).contains(notice.event())) {
      return List.of(
          "'countersign status' shows which keys of ring %s can sign.".formatted(notice.ring()),
          "During a pause, 'countersign doctor' at the site says who paused, when and why.");
    }
    if (notice.event().equals(Notice.REFRESH_DUE)) {
      return List.of(
          "One administrator of ring %s runs 'countersign key refresh --all --card CARD', and the approvers then decide."
              .formatted(notice.ring()));
    }
    if (notice.event().equals(Notice.TEST)) {
      return List.of("Ring %s will write here when a request waits.".formatted(notice.ring()));
    }
    if (notice.event().equals(Notice.ENDED)) {
      String end =
          "Request %s in ring %s needs nobody now.".formatted(notice.request(), notice.ring());
      return notice.reason().isEmpty()
          ? List.of(end)
          : folded(end, "Reason: " + Remarks.quoted(notice.reason()));
    }
    if (notice.event().equals(Notice.REFUSAL)) {
      return folded(
          notice.refusedBy() + " says: " + Remarks.quoted(notice.reason()),
          "Request %s of %s, for %s of ring %s, %s."
              .formatted(
                  notice.request(),
                  notice.requester(),
                  keys(notice),
                  notice.ring(),
                  notice.outcome().isEmpty() ? "is still open" : "has ended"));
    }
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s asks, for %s of ring %s.".formatted(notice.requester(), keys(notice), notice.ring()));
    NamedFile file = notice.file();
    if (file != null && !file.facts().isEmpty()) {
      lines.add(
          file.format().isEmpty()
              ? "To be signed: " + file.facts() + "."
              : "The requester names the file " + file.text() + ".");
    }
    if (!notice.note().isEmpty()) {
      lines.add(notice.requester() + " says: " + Remarks.quoted(notice.note()));
    }
    notice.job().forEach((label, value) -> lines.add("CI " + label + ": " + value));
    lines.add(
        "It expires at %s, and waits for %s."
            .formatted(notice.validUntil(), String.join(", ", people)));
    return lines.stream().map(NoticeText::line).toList();
  }

  private static String keys(Notice notice) {
    Map<String, String> batches = notice.batches();
    return batches == null || batches.size() == 1
        ? "key " + notice.key()
        : "keys " + String.join(", ", batches.values());
  }

  /** Returns the command that shows the request, while there is one to decide. */
  static Optional<String> command(Notice notice) {
    return !notice.request().isEmpty() && notice.outcome().isEmpty()
        ? Optional.of("countersign inbox " + notice.request())
        : Optional.empty();
  }

  static String subject(Notice notice) {
    // Mail programs decode what follows "=?" (RFC 2047).
    return "[%s] %s".formatted(notice.ring(), title(notice).replace("=?", "= ?"));
  }

  /** Returns the text of the mail to one person. */
  static String mail(Notice notice, String person) {
    List<String> paragraphs = new ArrayList<>();
    paragraphs.add(title(notice));
    paragraphs.add(String.join("\n", details(notice, List.of(person))));
    if (notice.event().equals(Notice.TEST)) {
      paragraphs.add("This is the address of " + person + ".");
      notice.links().forEach((name, link) -> paragraphs.add("Console of " + name + ": " + link));
    } else {
      boolean decides = command(notice).isPresent() && !person.equals(notice.requester());
      paragraphs.add(
          "Anyone can forge a mail." + (decides ? " Read the verified request, then decide." : ""));
      String link = notice.links().get(person);
      if (link != null) {
        paragraphs.add("In your console (check its address before you sign in):\n\n    " + link);
      }
      command(notice)
          .filter(any -> decides)
          .ifPresent(command -> paragraphs.add("In a terminal:\n\n    " + command));
    }
    return String.join("\n\n", paragraphs) + "\n";
  }

  /** Continues a long line on the next, so that what people wrote arrives whole. */
  private static List<String> folded(String... texts) {
    List<String> lines = new ArrayList<>();
    for (String text : texts) {
      int[] points = cut(defanged(text), MAX_FOLDS * MAX_LINE).codePoints().toArray();
      for (int at = 0; at < points.length; at += MAX_LINE) {
        lines.add(
            (at == 0 ? "" : "... ")
                + new String(points, at, Math.min(MAX_LINE, points.length - at)));
      }
    }
    return lines;
  }

  private static String line(String text) {
    return cut(defanged(text), MAX_LINE);
  }

  private static String defanged(String text) {
    return ADDRESS
        .matcher(text.replaceAll("\\R", " "))
        .replaceAll(address ->
            Matcher.quoteReplacement(address.group().replace(":", "[:]").replace(".", "[.]")));
  }

  static String cut(String text, int codePoints) {
    return text.codePointCount(0, text.length()) <= codePoints
        ? text
        : text.substring(0, text.offsetByCodePoints(0, codePoints)) + "...";
  }
}
