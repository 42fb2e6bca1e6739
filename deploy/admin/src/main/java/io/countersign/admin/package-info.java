/** Administering a ring and approving its requests from a Java program. */
@NullMarked
package io.countersign.admin;

import org.jspecify.annotations.NullMarked;
