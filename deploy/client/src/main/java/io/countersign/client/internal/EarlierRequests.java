package io.countersign.client.internal;

import io.countersign.protocol.evidence.Hex;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.subject.NamedFile;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * The requests that the coordinator has from another machine of this requester, or from an earlier
 * job of this pipeline run. Resuming one keeps its approvals.
 */
record EarlierRequests(RingAccess access) {

  private record Listed(List<View> requests) {}

  private record View(String id, String key, long size, String state, People people) {
    /** A request that somebody refused is not put to them again. */
    boolean stands() {
      return state.equals("refused")
          ? people.declined().stream().anyMatch(Declined::lasting)
          : !state.equals("expired");
    }
  }

  private record People(List<Declined> declined) {}

  private record Declined(boolean lasting) {}

  private record Signed(String request) {}

  /**
   * A verified earlier request.
   *
   * @param stands false if it has expired or was cancelled
   * @param refused true if a person has ended it
   */
  record Found(SignedRequest signed, boolean stands, boolean refused) {}

  /** Returns those that may be for the same document, newest first. Each is verified. */
  List<SignedRequest> like(SigningRequest wanted) throws InterruptedException {
    return find(wanted, View::stands).stream().map(Found::signed).toList();
  }

  /** As {@link #like}, with those that no longer stand. */
  List<Found> all(SigningRequest wanted) throws InterruptedException {
    return find(wanted, any -> true);
  }

  private List<Found> find(SigningRequest wanted, Predicate<View> counts)
      throws InterruptedException {
    byte[] answer = access.coordinators().get("/v1/requests?size=" + wanted.size(), Duration.ZERO);
    List<Found> found = new ArrayList<>();
    for (View view : Json.readIgnoringUnknown("api", answer, Listed.class).requests()) {
      if (view.key().equals(wanted.key())
          && view.size() == wanted.size()
          && counts.test(view)
          && Hex.spells(view.id(), 32)) {
        byte[] signed =
            access.coordinators().get("/v1/requests/" + view.id() + "/request", Duration.ZERO);
        access
            .pending()
            .own(Json.readIgnoringUnknown("api", signed, Signed.class).request())
            .map(own ->
                new Found(own, view.stands(), view.stands() && view.state().equals("refused")))
            .ifPresent(found::add);
      }
    }
    return List.copyOf(found);
  }

  /**
   * Returns true if an earlier request asks for what a new one would. One from before a ring's
   * upgrade has no subject, and may have the format in its name.
   */
  static boolean isSame(SigningRequest earlier, SigningRequest wanted) {
    boolean sameFile =
        earlier.subject() == null
            || wanted.subject() == null
            || Objects.equals(earlier.subject(), wanted.subject());
    return sameFile
        && Objects.equals(earlier.seal(), wanted.seal())
        && asked(earlier).equals(asked(wanted))
        && Notes.resumes(wanted.note(), earlier);
  }

  private static List<Object> asked(SigningRequest r) {
    return List.of(
        r.requester(),
        r.key(),
        r.purpose(),
        r.alg(),
        r.digest(),
        r.size(),
        NamedFile.plain(r.name()),
        r.form());
  }
}
