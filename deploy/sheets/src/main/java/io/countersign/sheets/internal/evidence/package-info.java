/** Reads and checks the evidence of a release, and shows verified evidence as text and JSON. */
@NullMarked
package io.countersign.sheets.internal.evidence;

import org.jspecify.annotations.NullMarked;
