/**
 * Describes what is about to be signed, as text and data for any front end. Nothing here reads a
 * terminal or the network.
 *
 * <p>This package has the result, a {@link Review} with its {@link Headline}, and the tools to
 * write one: {@link Page} collects its lines, and {@link SafeText} makes untrusted text safe to
 * display.
 *
 * <ul>
 *   <li>{@code documents}: {@code Reviewer}, which reviews any request; files, batches and
 *       releases.
 *   <li>{@code changes}: changes of the ring's configuration, and their consequences.
 *   <li>{@code certificates}: X.509 and OpenSSH certificates, CRLs and CSRs.
 *   <li>{@code evidence}: the evidence of a signature that has been made.
 * </ul>
 */
@NullMarked
package io.countersign.sheets.internal;

import org.jspecify.annotations.NullMarked;
