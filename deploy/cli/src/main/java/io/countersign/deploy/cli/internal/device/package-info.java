/** The commands that reshare keys, and that add, remove and replace signing devices. */
@NullMarked
package io.countersign.deploy.cli.internal.device;

import org.jspecify.annotations.NullMarked;
