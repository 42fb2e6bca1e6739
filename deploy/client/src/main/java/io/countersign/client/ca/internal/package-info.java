/** What the CA shares with the command line: its kinds of files, and verifying what it signed. */
@NullMarked
package io.countersign.client.ca.internal;

import org.jspecify.annotations.NullMarked;
