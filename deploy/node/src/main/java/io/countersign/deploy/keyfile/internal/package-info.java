/** Reads the public parts of a key file, and none of its secrets. */
@NullMarked
package io.countersign.deploy.keyfile.internal;

import org.jspecify.annotations.NullMarked;
