/** Adding, removing and replacing devices, and resharing keys. */
@NullMarked
package io.countersign.admin.internal.device;

import org.jspecify.annotations.NullMarked;
