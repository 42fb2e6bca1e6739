package io.countersign.coordinator;

/**
 * A request as shown to an approver; the JSON of {@code GET /v1/inbox/{id}}.
 *
 * @param view its state, as reported by the coordinator
 * @param request the compact JWS that the requester signed, which the approver's client verifies
 * @param content true if the document can be fetched
 */
public record InboxView(RequestView view, String request, boolean content) {}
