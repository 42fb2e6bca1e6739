/**
 * The Java client: asks a ring for signatures and verifies them. Start with {@link
 * io.countersign.client.CountersignClient}. It needs neither Akka nor a database driver.
 */
@NullMarked
package io.countersign.client;

import org.jspecify.annotations.NullMarked;
