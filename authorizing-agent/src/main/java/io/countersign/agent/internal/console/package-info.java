/**
 * The key store of the web console (W1 to W6). It keeps each person's keys wrapped under a pass
 * phrase that it never learns. See "The console's key store" in docs/reference/api.md.
 *
 * <ul>
 *   <li>The calls: {@code KeyStoreService} takes each of the {@code Calls}, and gives a {@code
 *       StoreAnswer} or a {@code Refusal}.
 *   <li>The operations: {@code Registration} enrols and changes an {@code Account}, and {@code
 *       SignIn} hands out its bundle. Both use {@code SecondFactors}.
 *   <li>The state: {@code Accounts} logs each change, then stores it in the {@code ConsoleFolder}.
 *       {@code ConsoleHistory} replays the changes from the audit log, so that an old file is
 *       noticed.
 *   <li>The operator's commands use {@code ConsoleFolder}, which checks the {@code ConsentPhrase}.
 * </ul>
 */
@NullMarked
package io.countersign.agent.internal.console;

import org.jspecify.annotations.NullMarked;
