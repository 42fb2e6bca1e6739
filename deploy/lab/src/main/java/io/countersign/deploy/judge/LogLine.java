package io.countersign.deploy.judge;

/**
 * One sealed line of a node's log.
 *
 * @param at the node's wall clock, milliseconds since 1970, which a drill makes jump
 * @param request id, or empty
 */
record LogLine(String node, long n, long at, String kind, String request, Fields body) {
  boolean isAbout(String id, long attempt) {
    return request.equals(id) && body.has("attempt") && body.number("attempt") == attempt;
  }
}
