package io.countersign.deploy.ring;

/**
 * The loss of one node during a request.
 *
 * @param node its name in the configuration record
 * @param point the number, from 1, of the request's message to or from that node at which it is
 *     lost; that message is lost too
 * @param back true if it restarts from its directory a moment later
 */
record Loss(String node, int point, boolean back) {}
