/** The file that a request names, as lists, sheets and evidence show it. No device reads it. */
@NullMarked
package io.countersign.protocol.internal.subject;

import org.jspecify.annotations.NullMarked;
