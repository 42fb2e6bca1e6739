package io.countersign.coordinator.internal.pause;

import java.util.List;

/**
 * The open requests that end with some pauses unless they are kept, in a form that resumers can
 * verify.
 *
 * @param unlisted the number of further ones
 */
public record HeldRequests(List<Entry> requests, int unlisted) {
  public HeldRequests {
    requests = List.copyOf(requests);
  }

  /**
   * One request.
   *
   * @param request its compact JWS
   * @param grant the content of a grant in hex, or else empty
   */
  public record Entry(String id, String request, String grant) {}
}
