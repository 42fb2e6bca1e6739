/** Parts of the ceremony that the commands share. */
@NullMarked
package io.countersign.deploy.ceremony.internal;

import org.jspecify.annotations.NullMarked;
