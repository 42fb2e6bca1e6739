/** The list of signature formats, and the steps that drive any of them. */
@NullMarked
package io.countersign.client.internal.formats;

import org.jspecify.annotations.NullMarked;
