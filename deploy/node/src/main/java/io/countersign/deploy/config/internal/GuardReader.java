package io.countersign.deploy.config.internal;

import io.countersign.deploy.config.Endpoint;
import io.countersign.device.LockOutPolicy;
import io.countersign.device.ThreatEvent;
import io.countersign.device.ThreatRule;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Reads the {@code guard} and {@code lock-out} blocks of a {@code node.conf}. */
public final class GuardReader {
  private static final Duration LEAST = Duration.ofMillis(100);
  private static final Duration LONGEST_LIMIT = Duration.ofDays(366);
  private static final Duration LONGEST_LOCK_OUT = Duration.ofDays(7);

  /** Minimum window of a threat rule, which writes at most one log entry in each window. */
  private static final Duration LEAST_WITHIN = Duration.ofSeconds(1);

  private GuardReader() {}

  public static LockOutPolicy lockOut(HoconFields part, ProblemList problems) {
    LockOutPolicy usual = LockOutPolicy.DEFAULT;
    if (!part.has("lock-out")) {
      return usual;
    }
    HoconFields fields = part.object("lock-out");
    int failures = fields.has("failures") ? fields.number("failures") : usual.failures();
    Duration within = fields.duration("within", usual.within(), LEAST, LONGEST_LOCK_OUT);
    Duration first = fields.duration("first", usual.first(), LEAST, LONGEST_LOCK_OUT);
    Duration most = fields.duration("most", usual.most(), LEAST, LONGEST_LOCK_OUT);
    fields.close();
    try {
      return new LockOutPolicy(failures, within, first, most);
    } catch (IllegalArgumentException e) {
      problems.add("device.lock-out: " + e.getMessage());
      return usual;
    }
  }

  static DeviceConfig.Guard guard(HoconFields fields, BindReader local, ProblemList problems) {
    Endpoint listen = fields.endpoint("listen");
    Path folder = fields.path("folder");
    List<ThreatRule> threats =
        fields.has("threats")
            ? fields.objects("threats").stream()
                .flatMap(rule -> threat(rule, problems).stream())
                .toList()
            : ThreatRule.DEFAULT;
    Optional<URI> webhook =
        fields.has("alarms") ? webhook(fields.object("alarms"), problems) : Optional.empty();
    fields.close();
    return new DeviceConfig.Guard(local.of("guard", listen), folder, threats, webhook);
  }

  private static Optional<URI> webhook(HoconFields fields, ProblemList problems) {
    String text = fields.text("webhook");
    fields.close();
    return webhookUrl("device.guard.alarms.webhook", text, problems);
  }

  public static Optional<URI> webhookUrl(String setting, String text, ProblemList problems) {
    try {
      URI hook = new URI(text);
      boolean http = "http".equals(hook.getScheme()) || "https".equals(hook.getScheme());
      if (http && hook.getHost() != null && hook.getUserInfo() == null) {
        return Optional.of(hook);
      }
    } catch (URISyntaxException e) {
      // Reported below, like any other invalid URL.
    }
    problems.add(setting + " must be http://HOST... or https://HOST... without a user name");
    return Optional.empty();
  }

  private static Optional<ThreatRule> threat(HoconFields fields, ProblemList problems) {
    String event = fields.text("event");
    int count = fields.number("count");
    Duration within =
        fields.duration("within", Duration.ofMinutes(1), LEAST_WITHIN, LONGEST_LOCK_OUT);
    String action = fields.oneOf("action", "alarm", List.of("record", "alarm", "disarm", "erase"));
    Duration hold = fields.duration("hold", Duration.ofHours(1), LEAST, LONGEST_LIMIT);
    fields.close();
    Optional<ThreatEvent> known = ThreatEvent.labelled(event);
    if (known.isEmpty()) {
      problems.add(
          "device.guard.threats: event must be one of "
              + Arrays.stream(ThreatEvent.values()).map(ThreatEvent::label).toList()
              + ", got '"
              + event
              + "'");
      return Optional.empty();
    }
    try {
      return Optional.of(
          new ThreatRule(
              known.get(),
              count,
              within,
              ThreatRule.Action.valueOf(action.toUpperCase(Locale.ROOT)),
              hold));
    } catch (IllegalArgumentException e) {
      problems.add("device.guard.threats: " + event + ": " + e.getMessage());
      return Optional.empty();
    }
  }
}
