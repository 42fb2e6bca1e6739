/**
 * The meetings of a ring of laptops, which is switched off between them.
 *
 * <p>{@link Meeting} runs on each laptop. It exchanges {@link Greeting}s with the others over a
 * {@link GreetingLink}, and {@link Room} keeps what they said: who is present, at which address,
 * and by which clock. {@link MeetingDate} checks this laptop's clock against the holder's word.
 * {@link Attendance} remembers each laptop's last meeting, and {@link MeetingReport} writes what
 * the holders read at the start and the end. {@link Readiness} says whether the nodes have caught
 * up. {@link StoredCertificates} lists each {@link Expiry}, which {@link BetweenMeetings} also
 * shows while the nodes are off.
 *
 * <p>Nothing here signs or stores requests. Each laptop has an ordinary coordinator, and these
 * replicate their journal as at three sites. Any two meetings share a laptop, which brings the
 * others up to date.
 */
@NullMarked
package io.countersign.admin.internal.meeting;

import org.jspecify.annotations.NullMarked;
