package io.countersign.deploy.manual;

import static io.countersign.deploy.manual.ProductSources.matches;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Compares the times in docs/reference/timeouts.md with their constants and Akka settings. That
 * page cannot be generated, because each time limit stands beside the code that it limits.
 */
class TimeoutsIT {
  private final String page = ProductSources.page("timeouts.md");

  @ParameterizedTest(name = "{1}.{2}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          Connecting; the TLS | ClusterSettings | tcp.connection-timeout
          Connecting; the TLS | ConnectionLimits | HANDSHAKE_TIMEOUT
          Connecting; the TLS | ClusterSettings | handshake-timeout
          A device does not vote | CoordinatorReader | VOTE
          A device does not vote | SliceRound | CHECKING_PER_ENTRY
          A device does not vote | Pending | LONGEST_QUEUE
          A device sends no partial | SliceRound | COMPUTING_PER_ENTRY
          A member stays unreachable | ClusterSettings | STABLE_AFTER
          A member stays unreachable | ClusterSettings | STABLE_AFTER_AWAITED
          A peer that is sent nothing | ClusterSettings | quarantine-idle-outbound-after
          A quarantine is unused | ClusterSettings | prune-gossip-tombstones-after
          A message's life | EnvelopeSealer | LIFETIME
          A session key's life | EnvelopeSealer | KEY_LIFE
          A message server hears | LinkStreams | IDLE_TIMEOUT
          A write to the embedded | RequestEntity | RESTART_MAX
          The serving coordinator hears | GroupWriter | RENEWAL_TIMEOUT
          The serving coordinator hears | GroupWriter | COMMIT_TIMEOUT
          A coordinator does not answer | RaftTransport | SHORT_TIMEOUT
          A coordinator does not answer | RaftTransport | CALL_TIMEOUT
          A coordinator does not answer | CopyReceiver | PAGE_TIME
          Connecting to PostgreSQL | Database | CONNECT
          PostgreSQL reads or answers | Lease | ANSWER
          PostgreSQL reads or answers | SharedJournal | ANSWER
          PostgreSQL reads or answers | SharedCaStorage | ANSWER
          PostgreSQL reads or answers | SharedArchiver | ANSWER
          The lease is not renewed | Lease | LIFE
          A write of the active | LeaderElection | DISK_HANGS_AFTER
          The active coordinator sees | LeadershipState | ALONE
          A standby finds no cluster | LeadershipState | FOUND_AFTER
          A standby finds no cluster | LeadershipState | FOUNDING
          No coordinator serves | Patience | QUIET_PERIOD
          Approved signatures | Submitter | ENTRY_WAIT
          An outage begins | Patience | TAKEOVER
          A coordinator accepts a call | Patience | SHORTEST_ANSWER
          Connecting to a coordinator | CoordinatorConnection | CONNECT
          Connecting to a coordinator | CoordinatorConnection | ANSWER
          A call that the console | Upstream | ANSWER
          No coordinator confirms | RecordAge | DEFAULT_LIMIT
          A service cannot fetch | FetchedKeys | OUTAGE
          """)
  void aRowHasTheTimeOfItsSource(String start, String type, String name) {
    List<String> row = matches("(?m)^\\| " + Pattern.quote(start) + "[^|]*(.*)", page).toList();

    assertThat(row)
        .singleElement()
        .asString()
        .containsPattern(" " + Pattern.quote(time(type, name)) + "s?\\b");
  }

  /** Returns the time of a constant or Akka setting as the page writes it, without a plural. */
  private static String time(String type, String name) {
    Matcher value =
        Pattern.compile(
                " "
                    + Pattern.quote(name)
                    + " = (?:Duration\\.of(?<unit>\\w+)\\()?(?<amount>\\d+)(?: (?<symbol>[sh]))?")
            .matcher(ProductSources.of(type));
    assertThat(value.find()).as("%s sets %s", type, name).isTrue();

    int amount = Integer.parseInt(value.group("amount"));
    String unit = value.group(value.group("unit") == null ? "symbol" : "unit");
    return switch (unit) {
      case "Millis" -> amount / 1000.0 + " s";
      case "Seconds", "s" -> amount + " s";
      case "Minutes" -> amount + " minute";
      case "Hours", "h" -> amount + " hour";
      default -> throw new AssertionError("the page has no times in " + unit);
    };
  }
}
