/** Checks of the manual: its links, the names that it mentions, and its worked example. */
@NullMarked
package io.countersign.deploy.manual;

import org.jspecify.annotations.NullMarked;
