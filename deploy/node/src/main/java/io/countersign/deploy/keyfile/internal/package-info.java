/** What a process may know of a key file without reading its secrets. */
@NullMarked
package io.countersign.deploy.keyfile.internal;

import org.jspecify.annotations.NullMarked;
