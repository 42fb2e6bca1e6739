/** OpenID Connect tokens, and the requests and calls that CI jobs sign with them. */
@NullMarked
package io.countersign.protocol.internal.oidc;

import org.jspecify.annotations.NullMarked;
