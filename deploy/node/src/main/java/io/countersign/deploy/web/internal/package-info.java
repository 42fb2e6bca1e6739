/**
 * The HTTPS listener of an agents' node: {@code NodeListener}, limited by {@code CallRate}, {@code
 * Workers} and {@code Slots}.
 */
@NullMarked
package io.countersign.deploy.web.internal;

import org.jspecify.annotations.NullMarked;
