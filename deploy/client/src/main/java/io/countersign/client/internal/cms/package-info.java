/** Detached CMS signatures (RFC 5652), and time stamps on them (RFC 3161). */
@NullMarked
package io.countersign.client.internal.cms;

import org.jspecify.annotations.NullMarked;
