/** The commands that add, move, replace and configure nodes and requesters. */
@NullMarked
package io.countersign.deploy.cli.internal.member;

import org.jspecify.annotations.NullMarked;
