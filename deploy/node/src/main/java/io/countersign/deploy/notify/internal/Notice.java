package io.countersign.deploy.notify.internal;

import io.countersign.protocol.evidence.SigningRequest;
import java.time.Instant;
import java.util.List;

/**
 * A notification about a request: the body of a webhook post, and the source of a mail. It never
 * holds the document.
 *
 * @param v the format version, 1
 * @param event {@code request.waiting}, {@code request.ended} or {@code test}
 * @param request the request's id
 * @param name the document's name, which the requester chose
 * @param validUntil the end of the request's validity, in ISO 8601
 * @param people the people who can approve now
 * @param outcome how the request ended; otherwise empty
 */
public record Notice(
    int v,
    String event,
    String ring,
    String request,
    String requester,
    String key,
    String name,
    String validUntil,
    List<String> people,
    String outcome) {

  private static final String TEST = "test";

  public Notice {
    people = List.copyOf(people);
  }

  /** Returns the notice that a request waits for people. */
  public static Notice waiting(
      String ring, String id, SigningRequest request, List<String> people) {
    return of("request.waiting", ring, id, request, people, "");
  }

  /** Returns the notice that a request which waited for people has ended. It goes to no mailbox. */
  public static Notice ended(String ring, String id, SigningRequest request, String outcome) {
    return of("request.ended", ring, id, request, List.of(), outcome);
  }

  /** Returns a notice that tests the settings. */
  public static Notice test(String ring, List<String> people) {
    return new Notice(1, TEST, ring, "", "", "", "", "", people, "");
  }

  private static Notice of(
      String event,
      String ring,
      String id,
      SigningRequest request,
      List<String> people,
      String outcome) {
    return new Notice(
        1,
        event,
        ring,
        id,
        request.requester(),
        request.key(),
        request.name(),
        Instant.ofEpochSecond(request.notAfter()).toString(),
        people,
        outcome);
  }

  /** Returns a mail's subject. It has none of the requester's free text. */
  String subject() {
    return event.equals(TEST)
        ? "[%s] Test of approval notifications".formatted(ring)
        : "[%s] %s asks for a signature with key %s".formatted(ring, requester, key);
  }

  /** Returns the text of the mail to one person. */
  String text(String person) {
    if (event.equals(TEST)) {
      return "Ring %s will write to this address when a request waits for %s.\n"
          .formatted(ring, person);
    }
    return """
    A request in ring %s waits for %s.

    Requester:    %s
    Key:          %s
    Document:     "%s"
    Valid until:  %s

    Anyone can forge a mail. Read the verified request on your own machine, then decide:

        countersign inbox %s
    """
        .formatted(ring, person, requester, key, name, validUntil, request);
  }
}
