/**
 * Transport classes that the cluster port and the link share, and the quiet start of a local ring.
 * Not part of the public API.
 */
@NullMarked
package io.countersign.deploy.cluster.internal;

import org.jspecify.annotations.NullMarked;
