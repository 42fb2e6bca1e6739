/** Signed JAR files: reading an archive within limits, its manifest, and its signature. */
@NullMarked
package io.countersign.client.internal.jar;

import org.jspecify.annotations.NullMarked;
