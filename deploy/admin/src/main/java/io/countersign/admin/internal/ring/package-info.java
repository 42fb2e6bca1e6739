/** Creating and starting a ring on this machine. */
@NullMarked
package io.countersign.admin.internal.ring;

import org.jspecify.annotations.NullMarked;
