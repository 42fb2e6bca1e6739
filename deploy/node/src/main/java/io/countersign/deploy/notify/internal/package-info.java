/**
 * Messages to systems outside the ring: signed webhooks ({@code Webhook}) and mail ({@code
 * Mailer}), sent in the background by a {@code DeliveryQueue}. {@code ApproverNotifier} uses them
 * to tell people that a request waits: {@code NoticeWriter} gathers the facts, {@code NoticeText}
 * and {@code ChatMessage} word them, and {@code Receipts} prevents repeats. Nothing here carries
 * authority.
 */
@NullMarked
package io.countersign.deploy.notify.internal;

import org.jspecify.annotations.NullMarked;
