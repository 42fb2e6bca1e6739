/**
 * Key exchanges between a terminal and the service, after GB 2 384 402. They do no I/O and read no
 * clock. {@link Suite} lists them, and {@link SuiteTerminal} and {@link SuiteServer} are the two
 * ends. Each exchange is a {@link Mechanism} that ends with a {@link Session}, under which one
 * delivery travels. {@link Context} binds every message to its suite, product and step. {@link
 * TerminalCertificate}, {@link TimeWindow} and {@link ReplayCache} also serve the JOSE suite.
 */
@NullMarked
package io.countersign.protocol.internal.link;

import org.jspecify.annotations.NullMarked;
