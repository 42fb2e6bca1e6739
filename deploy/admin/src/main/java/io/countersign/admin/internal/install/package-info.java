/** Checking, unpacking and installing licensed packages. */
@NullMarked
package io.countersign.admin.internal.install;

import org.jspecify.annotations.NullMarked;
