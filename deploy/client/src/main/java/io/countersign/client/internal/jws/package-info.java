/** JSON Web Signatures in compact form (RFC 7515), and JSON Web Tokens. */
@NullMarked
package io.countersign.client.internal.jws;

import org.jspecify.annotations.NullMarked;
