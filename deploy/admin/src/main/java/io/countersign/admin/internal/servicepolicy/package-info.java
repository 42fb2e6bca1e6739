/**
 * What the ring's record decides for a crypto service: its policy, its engines and the export of
 * its keys.
 */
@NullMarked
package io.countersign.admin.internal.servicepolicy;

import org.jspecify.annotations.NullMarked;
