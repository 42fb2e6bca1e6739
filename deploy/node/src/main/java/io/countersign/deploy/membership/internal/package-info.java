/**
 * How a node follows records that move it or its peers ({@code Moves}) or replace its keys ({@code
 * OwnEntry}).
 */
@NullMarked
package io.countersign.deploy.membership.internal;

import org.jspecify.annotations.NullMarked;
