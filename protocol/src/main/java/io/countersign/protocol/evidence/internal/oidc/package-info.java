/** OpenID Connect tokens, and the requests and calls that CI jobs sign with them. */
@NullMarked
package io.countersign.protocol.evidence.internal.oidc;

import org.jspecify.annotations.NullMarked;
