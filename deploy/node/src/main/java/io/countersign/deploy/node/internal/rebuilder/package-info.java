/** The comparison of requests with the files that a site's own builder has left. */
@NullMarked
package io.countersign.deploy.node.internal.rebuilder;

import org.jspecify.annotations.NullMarked;
