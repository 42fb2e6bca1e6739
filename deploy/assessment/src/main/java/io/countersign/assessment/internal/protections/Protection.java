package io.countersign.assessment.internal.protections;

import com.fasterxml.jackson.annotation.JsonValue;
import io.countersign.assessment.internal.Finding;
import io.countersign.assessment.internal.Step;
import io.countersign.assessment.internal.facts.RecommendedRing;
import java.util.List;
import java.util.Locale;

/**
 * One line of {@code ring protections}: a protection of the {@link RecommendedRing}, whether this
 * ring has it, and how to get it.
 *
 * @param name the code of its {@link Kind}
 * @param lacking the keys, members or nodes that are known to lack it
 * @param unknown those that may or may not have it
 * @param text details for the reader; may be empty
 * @param risk what can happen without it; empty if the ring has it or needs none
 * @param steps how to get it, after the steps of the protections before it
 */
public record Protection(
    String name,
    String title,
    State state,
    List<String> lacking,
    List<String> unknown,
    String text,
    String risk,
    List<Step> steps) {

  /** The state of a protection in a ring. Only {@link #LACKS} counts as missing. */
  public enum State {
    HAS,
    LACKS,
    UNKNOWN,
    /** The ring lacks it, and no step can change that. */
    UNAVAILABLE,
    /** The ring has nothing that it would protect. */
    NOT_APPLICABLE,
    /** The ring goes without for a reason, such as a key that signs unattended. */
    CHOICE;

    @JsonValue
    public String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** The protections, each with what can happen without it. */
  enum Kind {
    NEWEST_RECORDS(
        "Newest records",
        "no card can pause signing, approvals do not state what was compared, no key can be limited to formats, and no backup renews itself"),
    PEOPLE_APPROVE(
        "People approve", "whoever takes over a requester gets signatures that nobody has seen"),
    ADMIN_KEY_WITHOUT_DEALER(
        "Admin key without a dealer",
        "if the dealer kept a copy of the admin key, it can sign any change of the ring"),
    LIMITED_KEYS(
        "Each document key signs one group of formats, always compared",
        "a request in one format can obtain a signature in another, or for a file that nobody compared"),
    RESTRICTED_CI(
        "CI asks only for one repository's tags, with bound tokens",
        "a job of another branch or repository, or the thief of a token, can ask for signatures"),
    ADMIN_KEY_LOCKED(
        "Admin key locked",
        "whoever takes over enough devices can change the ring without any approver's card"),
    SURVIVES_SITE_LOSS(
        "No site is indispensable", "nothing can be signed while such a site is away"),
    APPEND_ONLY_STORES(
        "Stores that sites cannot empty",
        "whoever takes over a site can destroy its shares together with their backups"),
    RENEWING_BACKUPS(
        "Renewing backups of all nodes",
        "each refresh outdates the backups, and a key is lost with too many of its devices"),
    DEVICE_TOKENS(
        "Devices under tokens",
        "a copy of a device's disk gives away its identity and its unlocked shares"),
    REGULAR_REFRESH(
        "Reminders or a schedule to refresh",
        "a thief has unlimited time to collect enough shares"),
    RELEASE_KEYS_LOCKED(
        "Release keys locked",
        "whoever takes over enough devices, or copies their disks, can sign without any approver's card");

    private final String title;
    private final String risk;

    Kind(String title, String risk) {
      this.title = title;
      this.risk = risk;
    }

    /**
     * Returns this protection as lacking if anything lacks it, else as unknown if anything is, else
     * as present.
     */
    Protection of(List<String> lacking, List<String> unknown, String text, List<Step> steps) {
      if (lacking.isEmpty() && unknown.isEmpty()) {
        return has("");
      }
      State state = lacking.isEmpty() ? State.UNKNOWN : State.LACKS;
      return new Protection(code(), title, state, lacking, unknown, text, risk, steps);
    }

    Protection has(String text) {
      return new Protection(code(), title, State.HAS, List.of(), List.of(), text, "", List.of());
    }

    Protection notApplicable(String text) {
      return new Protection(
          code(), title, State.NOT_APPLICABLE, List.of(), List.of(), text, "", List.of());
    }

    /** Returns the protection as one that some lack, and for which no step is advised. */
    Protection without(State state, List<String> lacking, String text) {
      return new Protection(code(), title, state, lacking, List.of(), text, risk, List.of());
    }

    private String code() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** Replaces control characters, because a text may quote the coordinator. */
  public Protection {
    text = Finding.printable(text);
    steps = List.copyOf(steps);
  }
}
