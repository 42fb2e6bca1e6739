/** The upkeep of a ring key's OpenPGP certificate. */
@NullMarked
package io.countersign.admin.internal.openpgp;

import org.jspecify.annotations.NullMarked;
