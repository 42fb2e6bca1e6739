package io.countersign.coordinator.internal.event;

import akka.actor.ExtendedActorSystem;
import akka.serialization.jackson.JacksonMigration;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.coordinator.journal.internal.JacksonEventSerializer;
import java.util.Map;

/**
 * Serializer of request events. Each is stored as CBOR under a name and a version, such as {@code
 * accepted/1}. A changed event needs a new version and a migration, so that old ones stay readable.
 */
public final class EventSerializer extends JacksonEventSerializer {
  public static final int IDENTIFIER = 0x0c52;

  static final Map<String, Class<?>> TYPES =
      Map.ofEntries(
          Map.entry("accepted/1", RequestEvent.Accepted.class),
          Map.entry("accepted/2", RequestEvent.Accepted.class),
          Map.entry("approvals-gathered/1", RequestEvent.ApprovalsGathered.class),
          Map.entry("agent-declined/1", RequestEvent.AgentDeclined.class),
          Map.entry("dissented/1", RequestEvent.Dissented.class),
          Map.entry("attempt-planned/1", RequestEvent.AttemptPlanned.class),
          Map.entry("attempt-failed/1", RequestEvent.AttemptFailed.class),
          Map.entry("combined/1", RequestEvent.Combined.class),
          Map.entry("signed/1", RequestEvent.Signed.class),
          Map.entry("signed/2", RequestEvent.Signed.class),
          Map.entry("signed/3", RequestEvent.Signed.class),
          Map.entry("covered/1", RequestEvent.Covered.class),
          Map.entry("sliced/1", RequestEvent.Sliced.class),
          Map.entry("slot-used/1", RequestEvent.SlotUsed.class),
          Map.entry("mandate-ended/1", RequestEvent.MandateEnded.class),
          Map.entry("answer-given/1", RequestEvent.AnswerGiven.class),
          Map.entry("answers-checked/1", RequestEvent.AnswersChecked.class),
          Map.entry("unlocked/1", RequestEvent.Unlocked.class),
          Map.entry("consented/1", RequestEvent.Consented.class),
          Map.entry("failed/1", RequestEvent.Failed.class),
          Map.entry("expired/1", RequestEvent.Expired.class));

  public EventSerializer(ExtendedActorSystem system) {
    super(system, TYPES);
  }

  /**
   * Returns true if an event with this manifest decides how its request ends, so that nothing may
   * fail the request any more. A signature may still have to be released: see {@link #isLast}.
   */
  public static boolean isEnding(String manifest) {
    return isLast(manifest) || manifest.startsWith("combined/");
  }

  /** Returns true if an event with this manifest is the last one of its request. */
  public static boolean isLast(String manifest) {
    return manifest.startsWith("signed/")
        || manifest.startsWith("failed/")
        || manifest.startsWith("expired/");
  }

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  /**
   * Reads {@code accepted/2}, which replaces {@code accepted/1} in a shared database when the
   * document of an ended request is removed. New events are written as version 1.
   */
  static final class AcceptedMigration extends JacksonMigration {
    @Override
    public int currentVersion() {
      return 1;
    }

    @Override
    public int supportedForwardVersion() {
      return 2;
    }

    @Override
    public JsonNode transform(int fromVersion, JsonNode event) {
      return ((ObjectNode) event).putNull("content");
    }
  }

  /** Fills in the fields that {@code signed/2} (line) and {@code signed/3} (statement) added. */
  static final class SignedMigration extends JacksonMigration {
    @Override
    public int currentVersion() {
      return 3;
    }

    @Override
    public JsonNode transform(int fromVersion, JsonNode event) {
      ObjectNode fields = (ObjectNode) event;
      if (fromVersion < 2) {
        fields.put("line", "");
      }
      return fields.put("statement", "");
    }
  }
}
