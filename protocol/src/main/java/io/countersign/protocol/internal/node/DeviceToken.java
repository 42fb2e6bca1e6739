package io.countersign.protocol.internal.node;

import io.countersign.protocol.engine.internal.token.TokenProblem;
import io.countersign.protocol.engine.internal.token.TokenState;
import io.countersign.protocol.wire.DeviceProtocol.AlarmCount;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A signing device's unverified report of the PKCS#11 token that protects its secrets, for {@code
 * status}. Like a {@link DeviceCondition}, it is encoded as entries in the device's list of alarms,
 * because nodes of every release can read that list.
 *
 * @param state {@link #WORKS}, {@link #UNKNOWN} or the label of a problem
 * @param description the token's manufacturer, model, label and serial number
 * @param key the id of the token's key
 */
public record DeviceToken(String device, String state, String description, String key) {
  public static final String WORKS = "works";

  /** The device no longer answers. */
  public static final String UNKNOWN = "unknown";

  private static final String PREFIX = "token.";

  /** A description is sent in parts, because an alarm's text is short. */
  private static final int PART_CHARS = 48;

  private static final int PARTS = 3;

  public static DeviceToken of(String device, TokenState token) {
    return new DeviceToken(
        device,
        token.problem().map(DeviceToken::label).orElse(WORKS),
        token.key().description(),
        token.key().id());
  }

  /** Returns the report among a device's alarms, if there is one. */
  public static Optional<DeviceToken> in(String device, List<AlarmCount> alarms) {
    StringBuilder description = new StringBuilder();
    for (int part = 0; part < PARTS; part++) {
      field("name" + part, alarms).ifPresent(description::append);
    }
    return field("state", alarms)
        .map(state ->
            new DeviceToken(
                device, state, description.toString(), field("key", alarms).orElse("")));
  }

  /** Returns true for a part of a report, which is no real alarm. */
  public static boolean isPart(AlarmCount alarm) {
    return alarm.event().startsWith(PREFIX);
  }

  /** Returns the state that stands for a problem. */
  public static String label(TokenProblem problem) {
    return problem.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns the reported problem. One that only a later release knows counts as a failure. */
  public Optional<TokenProblem> problem() {
    return state.equals(WORKS) || state.equals(UNKNOWN)
        ? Optional.empty()
        : Optional.of(
            Stream.of(TokenProblem.values())
                .filter(one -> label(one).equals(state))
                .findFirst()
                .orElse(TokenProblem.FAILED));
  }

  /** Returns this report for a device that has stopped answering. */
  public DeviceToken outdated() {
    return new DeviceToken(device, UNKNOWN, description, key);
  }

  public List<AlarmCount> alarms() {
    List<AlarmCount> all = new ArrayList<>(List.of(alarm("state", state), alarm("key", key)));
    for (int part = 0; part < PARTS && part * PART_CHARS < description.length(); part++) {
      int end = Math.min(description.length(), (part + 1) * PART_CHARS);
      all.add(alarm("name" + part, description.substring(part * PART_CHARS, end)));
    }
    return all;
  }

  private static AlarmCount alarm(String field, String value) {
    return new AlarmCount(PREFIX + field + "=" + value, "notice", 0);
  }

  private static Optional<String> field(String field, List<AlarmCount> alarms) {
    String start = PREFIX + field + "=";
    return alarms.stream()
        .map(AlarmCount::event)
        .filter(event -> event.startsWith(start))
        .findFirst()
        .map(event -> event.substring(start.length()));
  }
}
