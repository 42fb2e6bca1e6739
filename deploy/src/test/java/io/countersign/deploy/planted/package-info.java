/** Planted bugs, which show that a named test fails when an important check is removed. */
@NullMarked
package io.countersign.deploy.planted;

import org.jspecify.annotations.NullMarked;
