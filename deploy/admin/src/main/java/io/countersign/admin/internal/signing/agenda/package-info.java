/**
 * Checks and signs the agenda of a meeting: changes of an OpenPGP key, certifications of other keys
 * and a CRL, which each holder approves at once. Start at {@link Agenda} for the file, at {@link
 * AgendaCheck} for the check beforehand, and at {@link AgendaSigning} for the meeting.
 */
@NullMarked
package io.countersign.admin.internal.signing.agenda;

import org.jspecify.annotations.NullMarked;
