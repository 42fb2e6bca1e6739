/** Reads and checks the evidence of a release, and shows verified evidence as text and JSON. */
@NullMarked
package io.countersign.deploy.review.internal.evidence;

import org.jspecify.annotations.NullMarked;
