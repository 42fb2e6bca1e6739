/** What an ACME server (RFC 8555) and the validators must compute alike, and their messages. */
@NullMarked
package io.countersign.client.ca.internal.acme;

import org.jspecify.annotations.NullMarked;
