/** The trial of a coordinator's notifications. */
@NullMarked
package io.countersign.admin.internal.notify;

import org.jspecify.annotations.NullMarked;
