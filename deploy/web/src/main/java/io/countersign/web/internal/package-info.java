/**
 * The web layer under the coordinator's API, the console, ACME, published CRLs and the crypto
 * service. No other package imports Jetty.
 *
 * <p>A {@code WebListener} passes each {@code Request} to its {@code WebListener.Service}, and
 * sends the {@code Reply}. A connection takes this way:
 *
 * <ol>
 *   <li>{@code FairConnector} accepts it as a {@code MeteredSocket}, and the {@code
 *       ConnectionTable} evicts an old one if there are too many.
 *   <li>It waits in the {@code AdmissionGate} until the {@code ConnectionThrottle} gives it a turn.
 *   <li>Jetty does the handshake, and a {@code StrictConnection} parses its requests.
 *   <li>An {@code Exchange} serves each of them.
 * </ol>
 */
@NullMarked
package io.countersign.web.internal;

import org.jspecify.annotations.NullMarked;
