/**
 * The entry point and logging of the {@code countersign} program. Its subpackages are spread over
 * the modules client, node, cli and lab; {@code docs/develop/architecture.md} has the map.
 */
@NullMarked
package io.countersign.deploy;

import org.jspecify.annotations.NullMarked;
