package io.countersign.service.internal.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.service.internal.storage.MemoryStorage;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScheduleTest {
  private static final Label LABEL = TestKeys.label("a", KeyType.AES_256);
  private static final Duration AGE = Duration.ofDays(30);

  private final MemoryStorage storage = new MemoryStorage();

  private KeyServer on(int day, Consumer<KeyEvent> audit) {
    return KeyServer.open(
        new Roots(List.of(TestKeys.root()), () -> 1, /* askedForEarlier= */ false),
        TestKeys.DOMAIN,
        storage,
        TestKeys.SETTINGS,
        TestKeys.SETTINGS.openEngines(),
        engine -> true,
        audit,
        Clock.fixed(Instant.EPOCH.plus(Duration.ofDays(day)), ZoneOffset.UTC));
  }

  /** Starts a server, lets it follow the schedule, and returns the states of the versions. */
  private List<KeyInfo.State> check(int day, Consumer<KeyEvent> audit) {
    try (KeyServer server = on(day, audit)) {
      server.rotateIfDue(LABEL, AGE);
      assertThat(server.storeOnly()).isEmpty();
      return server.all(LABEL, "").stream().map(key -> key.info().state()).toList();
    }
  }

  private List<KeyInfo.State> check(int day) {
    return check(day, event -> {});
  }

  private void firstUse() {
    try (KeyServer server = on(0, event -> {})) {
      server.current(LABEL, "app");
    }
  }

  @Test
  void theStoredAgeDecidesAndMissedPeriodsYieldOneVersion() {
    assertThat(check(0)).isEmpty();
    firstUse();
    assertThat(check(29)).hasSize(1);
    List<String> log = new ArrayList<>();
    assertThat(check(30, event -> log.add(event.action() + " " + event.by()))).hasSize(2);
    assertThat(log).containsExactly("create schedule", "activate schedule");
    assertThat(check(59)).hasSize(2);
    assertThat(check(400)).hasSize(3);
    assertThat(check(400)).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"create", "activate"})
  void aServerThatIsOvertakenAddsNoVersion(String action) {
    firstUse();
    Consumer<KeyEvent> overtake =
        event -> {
          if (event.action().equals(action)) {
            check(30);
          }
        };
    assertThat(check(30, overtake)).containsExactly(KeyInfo.State.CURRENT, KeyInfo.State.OLD);
  }

  @ParameterizedTest
  @ValueSource(strings = {"create", "activate"})
  void anInterruptedRotationIsFinished(String action) {
    firstUse();
    Consumer<KeyEvent> crash =
        event -> {
          if (event.action().equals(action)) {
            throw new IllegalStateException("crash");
          }
        };
    assertThatThrownBy(() -> check(30, crash)).hasMessage("crash");
    assertThat(check(31)).containsExactly(KeyInfo.State.CURRENT, KeyInfo.State.OLD);
  }
}
